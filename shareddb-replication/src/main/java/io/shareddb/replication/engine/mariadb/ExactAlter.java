package io.shareddb.replication.engine.mariadb;

import io.shareddb.replication.engine.parser.AlterTable;
import io.shareddb.replication.engine.parser.AlterTable.Item;
import io.shareddb.replication.engine.parser.AlterTable.KeyAttribute;
import io.shareddb.replication.engine.parser.AlterTable.NewColumn;
import io.shareddb.replication.engine.parser.DefinitionText.Definition;
import io.shareddb.replication.engine.parser.SessionCall;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Writes an {@code ALTER TABLE} as a compound statement whose parts have the same result on every engine. Used once.
 *
 * <ol>
 *   <li>Where rows are numbered and no key orders them, the leader's rows are sent to all engines in the leader's
 *       order.
 *   <li>The statement itself follows, with values in place of what only the leader knows.
 *   <li>The new columns get the defaults that the client wrote.
 *   <li>Values that differ by row are sent as changes of rows. Keys on them come last.
 * </ol>
 *
 * <p>Each part leaves the same table everywhere, so that a leader which fails between two of them breaks nothing. Rows
 * are sent by means of a second table that changes places with the table's content ({@code EXCHANGE PARTITION}), which
 * keeps triggers and is seen by others at once.
 */
final class ExactAlter {
    /** Of every text that this class writes. */
    static final String BEGINNING = "BEGIN NOT ATOMIC DECLARE shareddb_key,";

    private static final Pattern SEQUENCE_NAME =
            Pattern.compile("(?is)(?:NEXTVAL\\s*\\(|NEXT\\s+VALUE\\s+FOR\\s)\\s*(.*?)\\s*\\)?");
    private static final String FILL_RECIPE =
            "Shared DB cannot compute this default for existing rows: add the column without it, fill it by UPDATE, then set the default";
    private static final String ORDER_RECIPE =
            "Shared DB cannot number these rows alike on all nodes: create a new table with the key,"
                    + " fill it by INSERT ... SELECT, then rename it";

    private final AlterTable alter;
    private final String sql;
    private final Definition definition;
    private final boolean backslashEscapes;
    private final String neutral;
    private final String helper;
    private final String place;
    private final StringBuilder out = new StringBuilder(4_096);

    /**
     * @param sql the text that {@code alter} was read from
     * @param definition where it stands in the text
     * @param neutral settings for {@code SET STATEMENT} under which all engines compute the same; empty for none
     * @param id makes the second table's name unique
     */
    ExactAlter(
            AlterTable alter, String sql, Definition definition, boolean backslashEscapes, String neutral, String id) {
        this.alter = alter;
        this.sql = sql;
        this.definition = definition;
        this.backslashEscapes = backslashEscapes;
        this.neutral = neutral;
        String schema = alter.database().isEmpty() ? "" : "`" + alter.database().replace("`", "``") + "`.";
        this.helper = schema + "`shareddb_rows_" + id + "`";
        this.place = place(alter, backslashEscapes);
    }

    /** A condition on tables of {@code information_schema}. */
    static String place(AlterTable alter, boolean backslashEscapes) {
        return "table_schema="
                + (alter.database().isEmpty() ? "DATABASE()" : literal(alter.database(), backslashEscapes))
                + " AND table_name=" + literal(alter.name(), backslashEscapes);
    }

    /** A query for the index that orders the rows of the table at {@code place}. */
    static String key(String place) {
        return "SELECT index_name FROM information_schema.statistics WHERE " + place
                + " AND non_unique=0 GROUP BY index_name HAVING SUM(nullable='YES' OR sub_part IS NOT NULL)=0 LIMIT 1";
    }

    private String literal(String text) {
        return literal(text, backslashEscapes);
    }

    static String literal(String text, boolean backslashEscapes) {
        String doubled = text.replace("'", "''");
        return "'" + (backslashEscapes ? doubled.replace("\\", "\\\\") : doubled) + "'";
    }

    private List<NewColumn> columns() {
        return alter.items().stream().flatMap(item -> item.columns().stream()).toList();
    }

    String text() {
        boolean varies = columns().stream().anyMatch(NewColumn::variesByRow);
        boolean copies = alter.numbersRows() || varies;
        out.append(BEGINNING).append(" shareddb_column, shareddb_columns, shareddb_counter LONGTEXT; ");
        for (int i = 0; i < columns().size(); i++) {
            out.append("DECLARE shareddb_new_").append(i).append(" INT DEFAULT 1; ");
        }
        out.append("DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN EXECUTE IMMEDIATE 'UNLOCK TABLES'; ")
                .append(copies ? "DROP TABLE IF EXISTS " + helper + "; " : "")
                .append("RESIGNAL; END; ");
        out.append("IF (SELECT COUNT(*) FROM information_schema.tables WHERE ")
                .append(place)
                .append(" AND table_type='BASE TABLE')=0 THEN ")
                .append(sql, definition.begin(), definition.end())
                .append("; ELSE ");
        if (alter.numbersRows()) {
            findKey();
            out.append("IF shareddb_key IS NULL THEN ");
            out.append("IF ").append(usesSequence()).append(" THEN ");
            refuse(ORDER_RECIPE);
            out.append("END IF; ");
            sendRows("", ORDER_RECIPE);
            out.append("END IF; ");
        }
        if (varies) {
            findKey();
            out.append("IF shareddb_key IS NULL OR ").append(hasUpdateTrigger()).append(" THEN ");
            if (sequenceCalls() > 1) { // MariaDB cannot lock a sequence twice
                refuse(FILL_RECIPE);
            }
            refuseUnlessSendable("", FILL_RECIPE);
            out.append("END IF; ");
        }
        out.append("IF ").append(usesSequence()).append(" THEN ");
        execute(literal("UNLOCK TABLES"));
        // Rows that were sent are locked still. Locking again would let writers in, whose order differs by engine.
        out.append(alter.numbersRows() ? "ELSEIF shareddb_key IS NOT NULL THEN " : "ELSE ");
        execute(literal("LOCK TABLES " + alter.table() + " WRITE"));
        out.append("END IF; ");
        lookForColumns();
        execute(statement(varies));
        setDefaults();
        if (varies) {
            fill();
            addKeys();
        }
        execute(literal("UNLOCK TABLES"));
        return out.append("END IF; END").toString();
    }

    /** MariaDB cannot alter such a table under a lock. */
    private String usesSequence() {
        return "EXISTS (SELECT 1 FROM information_schema.columns WHERE " + place
                + " AND column_default LIKE '%nextval(%')";
    }

    private long sequenceCalls() {
        return columns().stream()
                .flatMap(column -> column.calls().stream())
                .filter(call -> call.function().equals(SessionCall.SEQUENCE))
                .count();
    }

    /** To be locked with the table. */
    private String sequences() {
        return columns().stream()
                .flatMap(column -> column.calls().stream())
                .filter(call -> call.function().equals(SessionCall.SEQUENCE))
                .map(call -> SEQUENCE_NAME.matcher(sql.substring(call.begin(), call.end())))
                .filter(Matcher::matches)
                .map(name -> ", " + name.group(1) + " WRITE")
                .distinct()
                .collect(Collectors.joining());
    }

    private void execute(String expression) {
        out.append("EXECUTE IMMEDIATE ").append(expression).append("; ");
    }

    private void findKey() {
        out.append("SET shareddb_key=(").append(key(place)).append("); ");
    }

    /**
     * Replaces the table's rows by themselves, as changes of rows.
     *
     * @param without a condition on columns that get their defaults anew
     */
    private void sendRows(String without, String recipe) {
        refuseUnlessSendable(without, recipe);
        sendRows(without);
    }

    /** Finds a column to partition by, which every unique key has to contain. */
    private void refuseUnlessSendable(String without, String recipe) {
        out.append("SET shareddb_column=(SELECT column_name FROM information_schema.columns c WHERE ")
                .append(place)
                .append(" AND data_type NOT REGEXP 'blob|text|json|geometry|point|linestring|polygon|vector'"
                        + " AND COALESCE(generation_expression,'')=''")
                .append(without)
                .append(
                        " AND NOT EXISTS (SELECT 1 FROM information_schema.statistics s WHERE s.table_schema=c.table_schema"
                                + " AND s.table_name=c.table_name AND s.non_unique=0 GROUP BY s.index_name"
                                + " HAVING SUM(s.column_name=c.column_name)=0) ORDER BY ordinal_position LIMIT 1); ");
        String locksItself = sequenceCalls() > 0 ? "TRUE" : hasTrigger(""); // before WITHOUT VALIDATION, in 11.4
        out.append("IF shareddb_column IS NULL OR (VERSION() REGEXP '^(10|11[.][0-3])[.]' AND ")
                .append(locksItself)
                .append(") OR EXISTS (SELECT 1 FROM information_schema.partitions WHERE ")
                .append(place)
                .append(
                        " AND partition_name IS NOT NULL) OR EXISTS (SELECT 1 FROM information_schema.key_column_usage WHERE ")
                .append(place)
                .append(
                        " AND referenced_table_name IS NOT NULL) OR EXISTS (SELECT 1 FROM information_schema.referential_constraints WHERE ")
                .append(place.replace("table_schema", "unique_constraint_schema")
                        .replace("table_name=", "referenced_table_name="))
                .append(") THEN ");
        refuse(recipe);
        out.append("END IF; ");
    }

    private void refuse(String recipe) {
        out.append("SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO=1235, MESSAGE_TEXT=")
                .append(literal(recipe))
                .append("; ");
    }

    private void sendRows(String without) {
        out.append("SET shareddb_columns=(SELECT GROUP_CONCAT('`',REPLACE(column_name,'`','``'),'`')"
                        + " FROM information_schema.columns WHERE ")
                .append(place)
                .append(" AND COALESCE(generation_expression,'')=''")
                .append(without)
                .append("); SET shareddb_counter=(SELECT auto_increment FROM information_schema.tables WHERE ")
                .append(place)
                .append("); EXECUTE IMMEDIATE 'UNLOCK TABLES'; CREATE TABLE ")
                .append(helper)
                .append(" LIKE ")
                .append(alter.table())
                .append("; ");
        execute("CONCAT(" + literal("ALTER TABLE " + helper + " PARTITION BY KEY(`")
                + ",REPLACE(shareddb_column,'`','``'),'`) PARTITIONS 1')");
        execute(literal("LOCK TABLES " + alter.table() + " WRITE, " + helper + " WRITE" + sequences()));
        execute("CONCAT("
                + literal("SET STATEMENT sql_mode='NO_AUTO_VALUE_ON_ZERO', check_constraint_checks=0 FOR INSERT INTO "
                        + helper + " (")
                + ",shareddb_columns,') SELECT ',shareddb_columns,"
                + literal(" FROM " + alter.table() + " USE INDEX ()")
                + ")");
        out.append("COMMIT; ");
        execute(literal("ALTER TABLE " + helper + " EXCHANGE PARTITION p0 WITH TABLE " + alter.table()
                + " /*M!110400 WITHOUT VALIDATION */")); // which takes locks that are in its own way
        out.append("DROP TABLE ").append(helper).append("; IF shareddb_counter IS NOT NULL THEN ");
        execute("CONCAT(" + literal("ALTER TABLE " + alter.table() + " AUTO_INCREMENT=") + ",shareddb_counter)");
        out.append("END IF; ");
    }

    private String hasUpdateTrigger() {
        return hasTrigger("event_manipulation='UPDATE' AND ");
    }

    private String hasTrigger(String condition) {
        return "EXISTS (SELECT 1 FROM information_schema.triggers WHERE " + condition
                + place.replace("table_schema=", "event_object_schema=").replace("table_name=", "event_object_table=")
                + ")";
    }

    /** A column that was there keeps its default. */
    private void lookForColumns() {
        List<NewColumn> columns = columns();
        for (int i = 0; i < columns.size(); i++) {
            if (columns.get(i).unlessExists()) {
                out.append("SET shareddb_new_")
                        .append(i)
                        .append("=(SELECT COUNT(*)=0 FROM information_schema.columns WHERE ")
                        .append(place)
                        .append(" AND column_name=")
                        .append(literal(unquoted(columns.get(i).name())))
                        .append("); ");
            }
        }
    }

    private static String unquoted(String name) {
        return name.startsWith("`") ? name.substring(1, name.length() - 1).replace("``", "`") : name;
    }

    /** Replaces a part of the text by the result of an expression. */
    private record Edit(int begin, int end, String expression) {}

    /** The client's statement with values in it, as an expression. */
    private String statement(boolean varies) {
        List<String> parts = new ArrayList<>();
        String own = definition.settings();
        String settings = own + (own.isEmpty() || neutral.isEmpty() ? "" : ", ") + neutral; // the last one wins
        parts.add(literal(settings.isEmpty() ? "" : "SET STATEMENT " + settings + " FOR "));
        parts.add(literal(sql.substring(definition.head(), alter.items().get(0).begin())));
        String separator = "";
        for (Item item : alter.items()) {
            if (varies && isKeyOnVarying(item)) {
                continue;
            }
            parts.add(literal(separator));
            separator = ", ";
            int from = item.begin();
            for (Edit edit : edits(item)) {
                parts.add(literal(sql.substring(from, edit.begin())));
                parts.add(edit.expression());
                from = edit.end();
            }
            parts.add(literal(sql.substring(from, item.end())));
        }
        return "CONCAT(" + String.join(",", parts) + ")";
    }

    /** In the order of the text. */
    private List<Edit> edits(Item item) {
        List<Edit> edits = new ArrayList<>();
        for (NewColumn column : item.columns()) {
            edits.add(new Edit(column.begin(), column.begin(), "'('"));
            column.calls().forEach(call -> edits.add(new Edit(call.begin(), call.end(), value(call))));
            edits.add(new Edit(column.end(), column.end(), "')'"));
            if (column.variesByRow()) {
                column.keys().forEach(key -> edits.add(new Edit(key.begin(), key.end(), "''")));
            }
        }
        edits.sort(Comparator.comparingInt(Edit::begin));
        return edits;
    }

    private boolean isKeyOnVarying(Item item) {
        String text = sql.substring(item.begin(), item.end()).toLowerCase(Locale.ROOT);
        return item.key()
                && columns().stream()
                        .filter(NewColumn::variesByRow)
                        .anyMatch(
                                column -> text.contains(unquoted(column.name()).toLowerCase(Locale.ROOT)));
    }

    /** What the call says now, as an expression whose result is SQL. */
    private String value(SessionCall call) {
        String text = sql.substring(call.begin(), call.end());
        return switch (call.function()) {
            case SessionCall.SEQUENCE -> "'0'";
            case SessionCall.SETTING -> "''";
            case "RANDOM_BYTES" -> "CONCAT('X''',HEX(" + text + "),'''')";
            case "RAND", "CONNECTION_ID", "UUID_SHORT" -> "CONCAT(" + text + ")";
            case SessionCall.VARIABLE ->
                "IF(COLLATION(" + text + ")='binary' AND " + text + " REGEXP '^-?[0-9.]+(e-?[0-9]+)?$'," + text
                        + ",QUOTE(" + text + "))";
            default -> "QUOTE(" + text + ")";
        };
    }

    private void setDefaults() {
        if (!sequences().isEmpty()) { // under a lock, MariaDB does not find them
            execute(literal("UNLOCK TABLES"));
        }
        List<NewColumn> columns = columns();
        for (int i = 0; i < columns.size(); i++) {
            NewColumn column = columns.get(i);
            out.append("IF shareddb_new_").append(i).append(" THEN ");
            execute(literal("ALTER TABLE " + alter.table() + " ALTER COLUMN " + column.name() + " SET DEFAULT ("
                    + sql.substring(column.begin(), column.end()) + ")"));
            out.append("END IF; ");
        }
    }

    /** By key where there is one, so that followers find the rows; never so that a trigger runs. */
    private void fill() {
        List<NewColumn> columns = columns();
        List<String> names = new ArrayList<>();
        List<String> values = new ArrayList<>();
        for (int i = 0; i < columns.size(); i++) {
            NewColumn column = columns.get(i);
            if (column.variesByRow()) {
                names.add("IF(shareddb_new_" + i + "," + literal(unquoted(column.name())) + ",NULL)");
                values.add("IF(shareddb_new_" + i + ","
                        + literal(column.name() + "=(" + sql.substring(column.begin(), column.end()) + ")") + ",NULL)");
            }
        }
        findKey();
        out.append("SET shareddb_columns=CONCAT_WS(',',").append(String.join(",", values));
        out.append("); IF shareddb_columns='' THEN SET shareddb_key=NULL; ELSEIF shareddb_key IS NULL OR ")
                .append(hasUpdateTrigger())
                .append(" THEN ");
        sendRows(" AND COALESCE(column_name NOT IN (" + String.join(",", names) + "),1)", FILL_RECIPE);
        out.append("ELSE SET shareddb_columns=CONCAT_WS(',',shareddb_columns,(SELECT"
                        + " GROUP_CONCAT('`',REPLACE(column_name,'`','``'),'`=`',REPLACE(column_name,'`','``'),'`')"
                        + " FROM information_schema.columns WHERE ")
                .append(place)
                .append(" AND extra LIKE '%on update%')); ");
        execute("CONCAT("
                + literal("SET STATEMENT " + definition.settings()
                        + (definition.settings().isEmpty() ? "" : ", ") + "sql_safe_updates=0, sql_mode='' FOR UPDATE "
                        + alter.table() + " SET ")
                + ",shareddb_columns)");
        out.append("COMMIT; END IF; ");
    }

    private void addKeys() {
        for (Item item : alter.items()) {
            if (isKeyOnVarying(item)) {
                execute(literal("ALTER TABLE " + alter.table() + " " + sql.substring(item.begin(), item.end())));
            }
            for (NewColumn column : item.columns()) {
                for (KeyAttribute key : column.variesByRow() ? column.keys() : List.<KeyAttribute>of()) {
                    execute(literal("ALTER TABLE " + alter.table() + " ADD "
                            + (key.primary() ? "PRIMARY KEY" : "UNIQUE") + " (" + column.name() + ")"));
                }
            }
        }
    }
}
