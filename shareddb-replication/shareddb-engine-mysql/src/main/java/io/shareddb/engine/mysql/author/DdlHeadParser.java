package io.shareddb.engine.mysql.author;

import io.shareddb.engine.mysql.author.DdlHead.Form;
import io.shareddb.engine.mysql.author.DdlHead.ObjectName;
import io.shareddb.engine.mysql.sql.SqlTokens;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads the {@link DdlHead} of one statement. An instance is used only once. */
final class DdlHeadParser {
    private static final Set<String> MODIFIERS = Set.of(
            "OR",
            "REPLACE",
            "TEMPORARY",
            "ONLINE",
            "IGNORE",
            "UNIQUE",
            "FULLTEXT",
            "SPATIAL",
            "VECTOR",
            "AGGREGATE",
            "LOCAL",
            "NO_WRITE_TO_BINLOG");
    private static final Set<String> PROGRAMS = Set.of("PROCEDURE", "FUNCTION", "PACKAGE", "TRIGGER", "EVENT");
    private static final Set<String> DATABASE_OPTIONS =
            Set.of("DEFAULT", "CHARACTER", "CHAR", "CHARSET", "COLLATE", "COMMENT", "ENCRYPTION", "READ");
    private static final Set<String> ACCOUNTS = Set.of("USER", "ROLE");
    private static final Map<String, String> SYNONYMS = Map.of("TABLES", "TABLE", "SCHEMA", "DATABASE");

    /** Finds the keywords that the grant of a role lacks, even where they appear to be quoted. */
    private static final Pattern BEYOND_ROLES = Pattern.compile("(?i)(?<![a-z_])(ON(?!\\w)|IDENTIFIED)");

    private final String sql;
    private final boolean mariaDb;
    private final SqlTokens tokens;
    private final Map<String, String> settings = new HashMap<>();
    private final List<ObjectName> objects = new ArrayList<>();
    private String definer = "";
    private String kind = "";
    private int end;

    private DdlHeadParser(String sql, boolean backslashEscapes, boolean ansiQuotes, boolean mariaDb) {
        this.sql = sql;
        this.mariaDb = mariaDb;
        this.tokens = new SqlTokens(sql, backslashEscapes, ansiQuotes);
    }

    static DdlHead parse(String sql, boolean backslashEscapes, boolean ansiQuotes, boolean mariaDb) {
        return new DdlHeadParser(sql, backslashEscapes, ansiQuotes, mariaDb).readStatement();
    }

    private DdlHead readStatement() {
        advance();
        String verb = takeWord();
        while (verb.equals("SET") && skip("STATEMENT")) {
            readSettings();
            verb = takeWord();
        }
        Form form = switch (verb) {
            case "CREATE", "ALTER", "DROP", "RENAME" -> readDdl(verb);
            case "TRUNCATE" -> readTruncation();
            case "ANALYZE", "OPTIMIZE", "REPAIR" -> readMaintenance();
            case "GRANT", "REVOKE" -> readGrant();
            case "BEGIN", "COMMIT", "ROLLBACK", "SAVEPOINT", "RELEASE", "XA", "SET", "FLUSH" -> Form.OTHER;
            default -> Form.UNREADABLE;
        };
        return new DdlHead(form, verb, kind, objects, definer, settings, objects.isEmpty() ? sql.length() : end);
    }

    /** Reads the assignments of {@code SET STATEMENT}, and the following {@code FOR}. */
    private void readSettings() {
        do {
            String variable = tokens.text().toLowerCase(Locale.ROOT);
            List<String> rest = new ArrayList<>();
            int depth = 0;
            for (advance(); !isAtEnd() && (depth > 0 || !(tokens.isSymbol(',') || tokens.is("FOR"))); advance()) {
                depth += tokens.isSymbol('(') ? 1 : tokens.isSymbol(')') ? -1 : 0;
                rest.add(tokens.kind() == SqlTokens.Kind.USER_VARIABLE ? "@" : tokens.text());
            }
            settings.remove(variable); // The last assignment counts.
            if (rest.size() == 2 && DdlContext.isValue(rest.get(1))) {
                settings.put(variable, rest.get(1));
            }
        } while (skip(','));
        skip("FOR");
    }

    private Form readDdl(String verb) {
        readKind();
        if (ACCOUNTS.contains(kind)) {
            return Form.OTHER;
        }
        if (kind.equals("PACKAGE")) {
            skip("BODY");
        }
        if (skip("IF")) {
            skip("NOT");
            skip("EXISTS");
        }
        if (kind.equals("INDEX")) {
            skipThrough("ON");
        }
        boolean altersDatabase = verb.equals("ALTER") && kind.equals("DATABASE");
        if (altersDatabase && DATABASE_OPTIONS.stream().anyMatch(tokens::is)) {
            objects.add(new ObjectName("", "")); // The statement changes the default database.
            end = tokens.mark();
            return Form.NAMED_OBJECTS;
        }
        readObject();
        if (kind.equals("TRIGGER") && verb.equals("CREATE")) {
            skipThrough("ON");
            readObject();
        } else if (kind.equals("EVENT") && verb.equals("ALTER")) {
            readNewEventName();
        }
        boolean dropsTrigger = verb.equals("DROP") && kind.equals("TRIGGER");
        return altersDatabase || (PROGRAMS.contains(kind) && !dropsTrigger) ? Form.NAMED_OBJECTS : Form.DEFINITION;
    }

    /** Reads the type of the object, and the clauses that may precede it. */
    private void readKind() {
        while (kind.isEmpty() && tokens.kind() == SqlTokens.Kind.WORD) {
            String word = takeWord();
            if (word.equals("DEFINER")) {
                readDefiner();
            } else if (word.equals("ALGORITHM") || word.equals("SQL")) { // ALGORITHM = name, SQL SECURITY name
                advance();
                advance();
            } else if (!MODIFIERS.contains(word)) {
                kind = SYNONYMS.getOrDefault(word, word);
            }
        }
    }

    private void readDefiner() {
        skip('=');
        definer = tokens.text();
        advance();
        if (tokens.kind() == SqlTokens.Kind.USER_VARIABLE) { // The host.
            advance();
        } else if (skip('(')) {
            skip(')');
        }
    }

    /** The new name may follow any number of clauses, so the head extends to the body. */
    private void readNewEventName() {
        while (!isAtEnd() && !tokens.is("DO")) {
            if (skip("RENAME") && skip("TO")) {
                readObject();
            } else {
                advance();
            }
        }
        end = tokens.begin();
    }

    private Form readTruncation() {
        skip("TABLE");
        kind = "TABLE";
        readObject();
        return Form.DEFINITION;
    }

    private Form readMaintenance() {
        readKind();
        do {
            readObject();
            int depth = 0; // MariaDB lists the columns and indexes of a table in parentheses.
            for (; !isAtEnd() && (depth > 0 || !tokens.isSymbol(',')); advance()) {
                depth += tokens.isSymbol('(') ? 1 : tokens.isSymbol(')') ? -1 : 0;
            }
        } while (skip(','));
        end = sql.length();
        return Form.NAMED_OBJECTS;
    }

    /** The grant of a role names only accounts, and no procedure has the right to grant its author's roles. */
    private Form readGrant() {
        return BEYOND_ROLES.matcher(sql).find() ? Form.DEFINITION : Form.OTHER;
    }

    private void readObject() {
        String first = takeName();
        boolean qualified = skip('.');
        String last = qualified ? takeName() : first;
        if (last.isEmpty()) {
            objects.clear();
        } else {
            objects.add(new ObjectName(qualified || kind.equals("DATABASE") ? first : "", last));
            end = tokens.begin();
        }
    }

    /** Returns the current token and moves on if it can be a name, and otherwise returns an empty string. */
    private String takeName() {
        if (tokens.kind() != SqlTokens.Kind.WORD && !tokens.isQuoted()) {
            return "";
        }
        String name = tokens.text();
        advance();
        return name;
    }

    private String takeWord() {
        String word = tokens.kind() == SqlTokens.Kind.WORD ? tokens.upperText() : "";
        advanceIf(!word.isEmpty());
        return word;
    }

    private boolean skipThrough(String keyword) {
        while (!isAtEnd() && !tokens.is(keyword)) {
            advance();
        }
        return skip(keyword);
    }

    private boolean skip(String keyword) {
        return advanceIf(tokens.is(keyword));
    }

    private boolean skip(char symbol) {
        return advanceIf(tokens.isSymbol(symbol));
    }

    private boolean advanceIf(boolean condition) {
        if (condition) {
            advance();
        }
        return condition;
    }

    private boolean isAtEnd() {
        return tokens.kind() == SqlTokens.Kind.END;
    }

    /** An engine logs a skipped executable comment as a plain one. MySQL leaves MariaDB's unchanged. */
    private void advance() {
        while (tokens.advanceWithComments() == SqlTokens.Kind.COMMENT) {
            if (!mariaDb && sql.startsWith("/*M", tokens.begin())) {
                tokens.skipExecutableComment();
            }
        }
    }
}
