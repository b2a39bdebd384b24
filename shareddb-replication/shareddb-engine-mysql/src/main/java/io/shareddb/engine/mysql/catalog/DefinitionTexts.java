package io.shareddb.engine.mysql.catalog;

import static io.shareddb.engine.mysql.catalog.Catalog.SYSTEM_DATABASES;

import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.sql.Quoting;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads definitions as text that is only hashed or compared. Nodes of different versions compare these hashes, so the
 * results of the queries must not change. Stateless.
 */
public final class DefinitionTexts {

    private static final Pattern COLUMN_NAME = Pattern.compile("(?:`[^`]*+`)++");
    private static final Pattern COLUMN_LIST = Pattern.compile(" \\((?:`[^`]*+`|, )++\\)");
    private static final Pattern NON_ASCII_ROUTINE =
            Pattern.compile(" ON (PROCEDURE|FUNCTION|PACKAGE) \\p{ASCII}*+\\P{ASCII}");
    private static final String AUTO_INCREMENT = " AUTO_INCREMENT=\\d+";
    private static final String WITHOUT_VIEWS = "{without views}"; // Stands for Catalog.withoutViews.
    private static final String WHERE_TABLE = " WHERE table_schema=%1$s AND table_name=%2$s";

    /** Precedes the columns of each row in {@link #TABLE_QUERIES}. */
    private static final String OF_TABLES = "SELECT table_name, ";

    private static final String WHERE_TABLES = " WHERE table_schema=%1$s AND table_name IN (%2$s)";

    /** The last column is no part of a definition's lines, which must equal those of older releases. */
    private static final String INDEX_QUERY = OF_TABLES + "index_name, seq_in_index, column_name, non_unique,"
            + " sub_part, index_type FROM information_schema.statistics" + WHERE_TABLES;

    /**
     * The queries that read the definitions of several tables. {@code SHOW CREATE} is unsuitable, because its text
     * contains counters and changes when a table is copied.
     */
    private static final List<String> TABLE_QUERIES = List.of(
            OF_TABLES + "table_type, engine FROM information_schema.tables" + WHERE_TABLES,
            OF_TABLES + "ordinal_position, column_name, column_type, is_nullable, column_default, collation_name,"
                    + " INSTR(extra, 'auto_increment')>0 FROM information_schema.columns" + WHERE_TABLES,
            INDEX_QUERY,
            OF_TABLES + "column_name, referenced_table_name, referenced_column_name"
                    + " FROM information_schema.key_column_usage" + WHERE_TABLES,
            // Each engine runs cascades itself. A snapshot may swap RESTRICT and its synonym NO ACTION.
            OF_TABLES + "referenced_table_name, REPLACE(CONCAT(update_rule, delete_rule), 'NO ACTION', 'RESTRICT')"
                    + " FROM information_schema.referential_constraints"
                    + " WHERE constraint_schema=%1$s AND table_name IN (%2$s)",
            "SELECT event_object_table, trigger_name, event_manipulation, action_timing, action_statement, definer"
                    + " FROM information_schema.triggers"
                    + " WHERE event_object_schema=%1$s AND event_object_table IN (%2$s)");

    /** Queries that each return object names and the text of their definitions. */
    private static final List<String> DIGEST_QUERIES = List.of(
            "SELECT CONCAT('database ', schema_name) AS name, default_collation_name AS text FROM"
                    + " information_schema.schemata WHERE schema_name NOT IN " + SYSTEM_DATABASES,
            "SELECT CONCAT('view ', table_schema, '.', table_name) AS name, CONCAT_WS('|', view_definition,"
                    + " definer) AS text FROM information_schema.views WHERE table_schema NOT IN "
                    + SYSTEM_DATABASES,
            "SELECT CONCAT('trigger ', trigger_schema, '.', trigger_name) AS name, CONCAT_WS('|', event_manipulation,"
                    + " event_object_table, action_timing, action_statement, definer) AS text FROM"
                    + " information_schema.triggers"
                    + " WHERE trigger_schema NOT IN " + SYSTEM_DATABASES,
            "SELECT CONCAT(LOWER(routine_type), ' ', routine_schema, '.', routine_name) AS name, CONCAT_WS('|',"
                    + " routine_definition, definer, dtd_identifier) AS text FROM information_schema.routines"
                    + " WHERE routine_schema NOT IN " + SYSTEM_DATABASES + " AND NOT " + Catalog.IS_STAND_IN,
            "SELECT CONCAT('event ', event_schema, '.', event_name) AS name, CONCAT_WS('|', event_definition,"
                    + " interval_value,"
                    + " interval_field, execute_at) AS text FROM information_schema.events WHERE event_schema NOT IN "
                    + SYSTEM_DATABASES);

    /** The query that reads the definition of any other object, by its kind. */
    private static final Map<String, String> CHECK_QUERIES = Map.of(
            "database",
            "SELECT default_collation_name FROM information_schema.schemata WHERE schema_name=%2$s",
            "view",
            "SELECT view_definition, definer, security_type FROM information_schema.views" + WHERE_TABLE,
            "routine",
            "SELECT routine_type, routine_definition, definer, security_type"
                    + " FROM information_schema.routines WHERE routine_schema=%1$s AND routine_name=%2$s",
            "event",
            "SELECT event_definition, interval_value, interval_field"
                    + " FROM information_schema.events WHERE event_schema=%1$s AND event_name=%2$s");

    /** Queries whose results change with every DDL statement on a database, table, view or trigger of MariaDB. */
    private static final List<String> CHANGE_QUERIES = List.of(
            "SELECT schema_name, default_collation_name, schema_comment FROM information_schema.schemata"
                    + " WHERE schema_name NOT IN " + SYSTEM_DATABASES + " ORDER BY 1",
            "SELECT table_schema, table_name, table_type, create_time, create_options, table_collation,"
                    + " table_comment"
                    + " FROM information_schema.tables WHERE table_schema NOT IN " + SYSTEM_DATABASES
                    + " ORDER BY 1, 2",
            "SELECT table_schema, table_name, MD5(view_definition), definer, security_type"
                    + " FROM information_schema.views WHERE table_schema NOT IN " + SYSTEM_DATABASES
                    + " ORDER BY 1, 2",
            "SELECT trigger_schema, trigger_name, event_object_table, created, action_order, MD5(action_statement)"
                    + " FROM information_schema.triggers WHERE trigger_schema NOT IN " + SYSTEM_DATABASES
                    + " ORDER BY 1, 2");

    /** Queries for the properties that all series print alike. A row starts with a database, a kind and a name. */
    private static final List<String> PORTABLE_QUERIES = List.of(
            "schema_name, 'database', '', default_collation_name FROM information_schema.schemata",
            "table_schema, 'table', table_name, table_type, engine, table_collation, IF(engine IS NULL, '',"
                    + " table_comment) FROM information_schema.tables WHERE " + WITHOUT_VIEWS,
            "table_schema, 'column', CONCAT(table_name, '.', column_name), ordinal_position, column_type, is_nullable,"
                    + " collation_name, extra, column_comment, " + expression("generation_expression")
                    + ", CASE WHEN extra LIKE 'DEFAULT%' THEN " + expression("column_default")
                    // MySQL shows this default in the time zone of its author.
                    + " WHEN data_type = 'timestamp' THEN RIGHT(column_default, 2) ELSE column_default END"
                    + " FROM information_schema.columns WHERE " + WITHOUT_VIEWS
                    + " AND (table_schema, table_name) NOT IN"
                    + " (SELECT table_schema, table_name FROM information_schema.tables"
                    + " WHERE table_type <> 'BASE TABLE')",
            "table_schema, 'partition', CONCAT(table_name, '.', partition_name), partition_method,"
                    + " partition_description FROM information_schema.partitions WHERE partition_name IS NOT NULL",
            "constraint_schema, 'check', constraint_name, " + expression("check_clause")
                    + " FROM information_schema.check_constraints",
            "constraint_schema, 'foreign keys of', table_name, referenced_table_name, REPLACE(CONCAT(update_rule,"
                    + " delete_rule), 'NO ACTION', 'RESTRICT') FROM information_schema.referential_constraints",
            "table_schema, 'view', table_name, definer, security_type, check_option, collation_connection,"
                    + " SHA2(view_definition, 224) FROM information_schema.views",
            "routine_schema, LOWER(routine_type), routine_name, definer, security_type, sql_mode,"
                    + " collation_connection, " + body("routine_definition") + " FROM information_schema.routines",
            "specific_schema, 'parameters of', specific_name, ordinal_position, parameter_mode, data_type,"
                    + " collation_name FROM information_schema.parameters",
            "trigger_schema, 'trigger', trigger_name, event_object_table, event_manipulation, action_timing,"
                    + " action_order, definer, sql_mode, collation_connection, " + body("action_statement")
                    + " FROM information_schema.triggers",
            "event_schema, 'event', event_name, definer, sql_mode, time_zone, execute_at, interval_value, starts,"
                    + " ends, interval_field, " + body("event_definition") + " FROM information_schema.events");

    /**
     * The definition of one object.
     *
     * @param lines the lines in any order; none if the object does not exist
     */
    public record Description(List<String> lines, boolean hasFullTextIndex) {}

    private DefinitionTexts() {}

    /** Omits the parts of an expression that MySQL shows in the character set of its author. */
    private static String expression(String column) {
        return "REGEXP_REPLACE(" + column + ", '_[a-z0-9]+(?=.?'')|[^ -~]', '')";
    }

    /** Hashes the body of a program, unless it may have statements that a node rewrites for its followers. */
    private static String body(String column) {
        return "IF(UPPER(" + column + ") RLIKE '(CREATE|ALTER|RENAME|GRANT|REVOKE|PREPARE|EXECUTE)[^A-Z_]', 'DDL',"
                + " SHA2(" + column + ", 224))";
    }

    /** Describes the objects outside the {@code hidden} databases by label, for a comparison between two series. */
    public static Map<String, String> portable(Catalog.TextQueries server, List<String> hidden) throws IOException {
        Map<String, String> texts = new TreeMap<>();
        String withoutViews = Catalog.of(server).withoutViews();
        for (String query : PORTABLE_QUERIES) {
            server.rows("SELECT " + query.replace(WITHOUT_VIEWS, withoutViews)).stream()
                    .filter(row -> !hidden.contains(row.get(0)))
                    .sorted(Comparator.comparing(Object::toString))
                    .forEach(row -> texts.merge(
                            row.get(1) + " " + row.get(0) + "." + row.get(2),
                            row.subList(3, row.size()).toString(),
                            String::concat));
        }
        return texts;
    }

    /** Returns the definitions of all client objects except tables, keyed by labels such as {@code view shop.sums}. */
    public static Map<String, String> allExceptTables(AdminSession session) {
        Map<String, String> texts = new HashMap<>();
        for (String sql : DIGEST_QUERIES) {
            session.rows(sql).forEach(row -> texts.put(AdminSession.text(row, "name"), AdminSession.text(row, "text")));
        }
        return texts;
    }

    /** Returns the statement that creates a table, without its {@code AUTO_INCREMENT} counter. */
    public static String ofTable(AdminSession session, TableName table) {
        return session.row("SHOW CREATE TABLE " + table.quoted())
                .map(row -> AdminSession.text(row, "create table").replaceFirst(AUTO_INCREMENT, ""))
                .orElse("");
    }

    /**
     * Describes one object that is neither a table nor an account.
     *
     * @param kind {@code database}, {@code view}, {@code routine} or {@code event}
     * @param database the containing database; empty for a database
     */
    public static Description ofObject(BulkConnection connection, String kind, String database, String name)
            throws IOException {
        String template = CHECK_QUERIES.get(kind);
        List<List<@Nullable String>> rows = template == null
                ? List.of()
                : connection.rows(template.formatted(Quoting.string(database), Quoting.string(name)));
        return new Description(rows.stream().map(Object::toString).toList(), false);
    }

    /** Describes tables of one database by name, with as many queries as one table needs. */
    public static Map<String, Description> ofTables(BulkConnection connection, String database, List<String> names)
            throws IOException {
        Map<String, List<String>> lines = new HashMap<>();
        Set<String> withFullTextIndex = new HashSet<>();
        for (String template : TABLE_QUERIES) {
            for (var row : connection.rows(template.formatted(Quoting.string(database), Quoting.strings(names)))) {
                String table = String.valueOf(row.getFirst());
                boolean isIndex = template.equals(INDEX_QUERY);
                if (isIndex && "FULLTEXT".equals(row.getLast())) {
                    withFullTextIndex.add(table);
                }
                lines.computeIfAbsent(table, _ -> new ArrayList<>())
                        .add(row.subList(1, row.size() - (isIndex ? 1 : 0)).toString());
            }
        }
        return names.stream()
                .collect(Collectors.toMap(
                        name -> name,
                        name -> new Description(
                                lines.getOrDefault(name, List.of()), withFullTextIndex.contains(name))));
    }

    /** Describes accounts by their names, which have the form {@code user@host}. */
    public static Map<String, Description> ofAccounts(BulkConnection connection, List<String> names)
            throws IOException {
        Map<String, List<String>> plugins = new HashMap<>();
        for (var row : connection.rows("SELECT CONCAT(user, '@', host), plugin FROM mysql.user"
                + " WHERE CONCAT(user, '@', host) IN (" + Quoting.strings(names) + ")")) {
            plugins.computeIfAbsent(String.valueOf(row.getFirst()), _ -> new ArrayList<>())
                    .add(row.subList(1, row.size()).toString());
        }
        Map<String, Description> descriptions = new HashMap<>();
        for (String name : names) {
            List<String> lines = new ArrayList<>(plugins.getOrDefault(name, List.of()));
            if (!lines.isEmpty()) {
                for (var row : connection.rows("SHOW GRANTS FOR " + Quoting.account(name))) {
                    lines.add(withStableRoutine(withSortedColumns(withStableQuotes(row.toString()))));
                }
            }
            descriptions.put(name, new Description(lines, false));
        }
        return descriptions;
    }

    /** Masks non-ASCII characters in the grant of a routine, which an engine garbles when it reloads its privileges. */
    private static String withStableRoutine(String grant) {
        return NON_ASCII_ROUTINE.matcher(grant).find() ? grant.replaceAll("\\P{ASCII}+", "?") : grant;
    }

    /** Sorts the columns in a grant, whose order changes when MariaDB reloads its privileges. */
    static String withSortedColumns(String grant) {
        return COLUMN_LIST
                .matcher(grant)
                .replaceAll(list -> Matcher.quoteReplacement(COLUMN_NAME
                        .matcher(list.group())
                        .results()
                        .map(MatchResult::group)
                        .sorted()
                        .collect(Collectors.joining(", ", " (", ")"))));
    }

    /**
     * Normalizes a row of {@code SHOW GRANTS}, printed as a list. MariaDB changed the quotes of {@code GRANT PROXY}
     * within its series, for example in 10.11.19.
     */
    public static String withStableQuotes(String grant) {
        return grant.startsWith("[GRANT PROXY ON ") ? grant.replace('`', '\'') : grant;
    }

    /** Returns a text that changes whenever a database, table, view or trigger of a MariaDB engine changes. */
    public static String changeMarker(AdminSession session) {
        StringBuilder marker = new StringBuilder();
        for (String sql : CHANGE_QUERIES) {
            session.values(sql).forEach(row -> marker.append(row).append('\n'));
        }
        return marker.toString();
    }
}
