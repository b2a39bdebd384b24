package io.shareddb.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Ensures that only the package {@code catalog} of a family queries an engine for its schema objects. */
@Tag(Tags.SLOW)
class CatalogAccessTest {
    private static final Pattern COMMENT_LINE = Pattern.compile("(?m)^ *(?:/?\\*|//).*");

    /** Matches queries for schema objects, but not for sessions, locks, accounts, plugins, collations or variables. */
    private static final Pattern SCHEMA_QUERY = Pattern.compile(
            "(?i)information_schema\\.(?!processlist|innodb_|user_privileges|plugins|collations|system_variables)"
                    + "(?:\\w|\" \\+)"
                    + "|\"SHOW CREATE (?!USER)"
                    + "|(?:FROM|JOIN) (?:pg_catalog\\.)?"
                    + "pg_(?:class|attribute|index|constraint|proc|trigger|tables)\\b");

    /** Each match of the pattern contains one of these. The pattern alone takes 15 seconds for all sources. */
    private static final Set<String> HINTS = Set.of("information_schema.", "show create ", " pg_");

    private static final Set<String> EXEMPT_FILES = Set.of(
            // These build conditions that the engine evaluates within a client's DDL statement.
            "TableExpressions.java",
            "MySqlDdlDialect.java",
            // Joins a grant table, so that the engine's own rules decide whether two names are equal.
            "MySqlSnapshotSource.java",
            // Streams the bodies of all programs, which may not fit into memory.
            "ProgramCatalog.java",
            // Asks within a client's transaction, whose own locks and uncommitted tables matter.
            "Replay.java",
            // Compares a database with the options that a client's connection has cached.
            "DatabaseRefresh.java",
            // Generates the replacement of a built-in function from its signature.
            "ClientVisibility.java",
            // Compare engines after a test, and must not share a bug with the code under test.
            "MySqlContent.java",
            "PostgresContent.java");

    @Test
    void onlyTheCatalogReadsSchemaObjects() throws IOException {
        Set<String> readers = new HashSet<>();
        for (Path file : Project.sources()) {
            String text = Files.readString(file);
            if (HINTS.stream().noneMatch(text.toLowerCase(Locale.ROOT)::contains)) {
                continue;
            }
            String code = COMMENT_LINE.matcher(text).replaceAll("");
            if (Arrays.stream(Family.values()).noneMatch(family -> family.isInCatalog(file))
                    && SCHEMA_QUERY.matcher(code).find()) {
                readers.add(String.valueOf(file.getFileName()));
            }
        }

        assertThat(readers).containsExactlyInAnyOrderElementsOf(EXEMPT_FILES);
    }
}
