package io.shareddb.engine.mysql.flavor.mariadb.ddl;

import io.shareddb.engine.mysql.admin.Quoting;
import io.shareddb.engine.mysql.sql.AlterTable;
import io.shareddb.engine.mysql.sql.AlterTable.Item;
import io.shareddb.engine.mysql.sql.DefaultExpression.Source;
import io.shareddb.engine.mysql.sql.DefinitionText.Definition;
import io.shareddb.engine.mysql.sql.NewColumn;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Rewrites an {@code ALTER TABLE} as a compound statement whose steps have the same result on every engine. An instance
 * is used only once.
 *
 * <ol>
 *   <li>Each of the {@link StagedColumns} is added as an invisible column and filled with the leader's values.
 *   <li>If the row order matters and no key determines it, all engines adopt the leader's order.
 *   <li>The client's statement runs as a single statement. It changes the invisible columns instead of adding new ones.
 * </ol>
 *
 * <p>Only the last step is visible to clients, so a failed statement has no effect. The values are replicated by an
 * {@code UPDATE}. If that would fire triggers or be slow, they are written to a staging table, whose content is then
 * swapped with that of the table by {@code EXCHANGE PARTITION}.
 */
final class ExactAlter {
    /** The prefix of every compound statement that this class generates. */
    static final String BEGINNING = "SET STATEMENT group_concat_max_len=1048576, sql_big_selects=1, sql_safe_updates=0"
            + " FOR BEGIN NOT ATOMIC DECLARE shareddb_rows,";

    /**
     * The row count from which an {@code UPDATE} needs an index. Without one, followers scan the whole table for each
     * updated row.
     */
    private static final int FEW_ROWS = 2_000;

    private static final int ACCESS_DENIED = 1044;
    private static final int UNKNOWN_COLUMN = 1054;
    private static final Pattern WITHOUT_COPY = Pattern.compile("(?i)ALGORITHM[ =]+(INSTANT|NOCOPY|INPLACE)");
    private static final String COMMIT = "COMMIT AND NO CHAIN NO RELEASE";
    private static final String UNLOCK = "UNLOCK TABLES";
    private static final String FILL_RECIPE = "Shared DB cannot compute this default for existing rows:"
            + " add the column without it, fill it by UPDATE, then set the default";
    private static final String ORDER_RECIPE =
            "Shared DB cannot number these rows identically on all nodes: create a new table"
                    + " with the key, fill it by INSERT ... SELECT, then rename it";
    private static final String PRIVILEGE_RECIPE =
            "Shared DB must know whether this table has triggers: grant the privilege TRIGGER on it to this account";

    private final AlterTable alter;
    private final String ownSettings;
    private final String allSettings;
    private final String prefix =
            "shareddb_" + Integer.toHexString(ThreadLocalRandom.current().nextInt());
    private final String orderColumn = prefix + "_order";
    private final String secondTable;
    private final TableFacts table;
    private final StagedColumns staged;
    private final SqlBlock block;

    /**
     * Prepares the rewrite of one statement.
     *
     * @param settings the {@code SET STATEMENT … FOR} prefix under which all engines compute the same values, or empty
     *     if none is needed
     * @param alwaysCopied whether the engine copies the table for any new column
     */
    ExactAlter(Definition definition, String settings, boolean alwaysCopied, boolean backslashEscapes) {
        alter = definition.alter().orElseThrow();
        ownSettings = definition.settings().isEmpty() ? "" : "SET STATEMENT " + definition.settings() + " FOR ";
        allSettings = settings;
        secondTable = (alter.database().isEmpty() ? "" : Quoting.name(alter.database()) + ".") + prefix + "_rows";
        table = TableFacts.of(alter.database(), alter.name(), backslashEscapes);
        staged = new StagedColumns(alter, prefix, alwaysCopied);
        block = new SqlBlock(backslashEscapes);
    }

    /**
     * Returns the compound statement.
     *
     * @param original the client's statement, without {@code SET STATEMENT}
     */
    String text(String original) {
        block.statement(BEGINNING + " shareddb_counter BIGINT UNSIGNED");
        block.statement("DECLARE shareddb_list, shareddb_column LONGTEXT CHARSET utf8mb4");
        block.statement("DECLARE shareddb_locked, shareddb_sees_triggers BOOL DEFAULT FALSE");
        for (NewColumn column : staged.all()) {
            block.statement("DECLARE " + isNew(column) + " BOOL DEFAULT "
                    + (column.unlessExists() ? "NOT " + hasColumn(column.unquoted()) : "TRUE"));
        }
        block.statement("DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN " + cleanup() + "; RESIGNAL; END");
        block.open("IF " + table.isTemporary() + " OR NOT " + table.has("tables", "table_type<>'VIEW'") + " THEN");
        block.dynamic(ownSettings + original);
        if (staged.all().isEmpty() && !alter.addsNumbers()) {
            block.open("ELSEIF " + table.isOrdered() + " THEN");
            block.dynamic(allSettings + original);
        }
        block.open("ELSE");
        block.when("NOT " + usesSequence(), this::lockIfPermitted);
        block.statement("SET shareddb_rows=" + table.isVersioned()
                + "+(NOT shareddb_locked)+(SELECT COUNT(*) FROM (SELECT 1 FROM " + alter.table() + " LIMIT " + FEW_ROWS
                + ") few)");
        block.open("IF shareddb_rows=0 AND "
                + staged.parts(Source.SESSION).findAny().isEmpty() + " THEN");
        block.dynamic(allSettings + original);
        block.open("ELSE");
        inSteps();
        block.statement("END IF");
        block.dynamic(UNLOCK);
        block.statement("END IF");
        return block + "END";
    }

    /**
     * Returns a statement that removes the invisible columns and the staging table if {@link #text} fails. The engine
     * runs no error handler after a kill.
     */
    String cleanup() {
        String columns = Stream.concat(staged.all().stream().map(staged::name), Stream.of(orderColumn))
                .map(name -> "DROP IF EXISTS " + name)
                .collect(Collectors.joining(", "));
        return "BEGIN NOT ATOMIC EXECUTE IMMEDIATE '" + UNLOCK + "'; IF "
                + new TableFacts(table.schema(), "'" + prefix + "_rows'").has("tables", "TRUE") + " THEN DROP TABLE "
                + secondTable
                + "; END IF; IF " + table.has("columns", "column_name LIKE '" + prefix + "%'")
                + " THEN EXECUTE IMMEDIATE "
                + block.literal(altering(columns)) + "; END IF; END";
    }

    /**
     * Locks the table if the account is allowed to. Without the lock, rows that other sessions insert concurrently get
     * the default of the invisible column.
     */
    private void lockIfPermitted() {
        block.statement("BEGIN DECLARE EXIT HANDLER FOR " + ACCESS_DENIED + " SET shareddb_locked=FALSE");
        lock();
        block.statement("END");
    }

    private void lock() {
        block.dynamic("LOCK TABLES " + alter.table() + " WRITE " + alter.waiting());
        block.statement("SET shareddb_locked=TRUE");
    }

    private void inSteps() {
        staged.all().forEach(column -> block.when(isNew(column), () -> stage(column)));
        if (!staged.byRow().isEmpty()) {
            block.when(staged.byRow().stream().map(this::isNew).collect(Collectors.joining(" OR ")), this::fill);
        }
        if (alter.dependsOnOrder()) {
            block.when("NOT " + table.isOrdered(), this::order);
            block.statement("SET shareddb_counter=" + table.counter());
            sendCounter();
        }
        block.when(usesSequence(), () -> block.dynamic(UNLOCK));
        block.assembled(
                block.literal(allSettings + (alter.ignores() ? "ALTER IGNORE TABLE " : "ALTER TABLE ") + alter.table()),
                alter.items().stream().map(this::finalItem).collect(Collectors.joining(",", "CONCAT_WS(', ',", ")")),
                block.literal(alter.partitioning()));
    }

    private String finalItem(Item item) {
        String text = block.literal(item.text());
        return item.column()
                .filter(staged.all()::contains)
                .map(column -> "IF(" + isNew(column) + "," + block.literal(staged.reveal(column)) + "," + text + ")")
                .orElse(text);
    }

    private void stage(NewColumn column) {
        String name = staged.name(column);
        String invisible = name + " " + column.type() + " INVISIBLE ";
        String add = "ADD " + invisible;
        if (staged.byRow().contains(column)) {
            block.dynamic(altering(add + "NULL"));
            block.dynamic(altering("MODIFY " + invisible + "NULL DEFAULT " + staged.expression(column)));
            return;
        }
        block.assembled(
                block.literal(altering(add + (column.notNull() ? "NOT NULL" : "NULL") + " DEFAULT")),
                StagedColumns.withValues(column, block::literal));
    }

    private void fill() {
        if (alter.items().stream()
                .anyMatch(item -> WITHOUT_COPY.matcher(item.text()).matches())) {
            block.statement(
                    "SIGNAL SQLSTATE '0A000' SET MYSQL_ERRNO=1845, MESSAGE_TEXT='This default changes each row. Try ALGORITHM=COPY'");
            return;
        }
        List<NewColumn> columns = staged.byRow();
        String assignments = columns.stream()
                .map(column -> "IF(" + isNew(column) + ","
                        + block.literal(staged.name(column) + "=" + staged.expression(column)) + ",NULL)")
                .collect(Collectors.joining(","));
        String names = columns.stream().map(staged::name).collect(Collectors.joining("','", "('", "')"));
        sendRows(() -> update(assignments), "column_name NOT IN " + names, FILL_RECIPE);
    }

    /**
     * Replicates the leader's row order. The table stays locked from this point, because each engine would order new
     * rows differently.
     */
    private void order() {
        block.when(usesSequence(), () -> block.refuse(ORDER_RECIPE));
        block.when("NOT shareddb_locked", this::lock);
        sendRows(
                () -> {
                    block.dynamic(altering("ADD " + orderColumn + " BIGINT INVISIBLE"));
                    update(block.literal(orderColumn + "=ROWNUM()"));
                    block.dynamic(altering("ORDER BY " + orderColumn));
                    block.dynamic(altering("DROP " + orderColumn));
                },
                "TRUE",
                ORDER_RECIPE);
    }

    /**
     * Replicates the leader's rows, either by an {@code UPDATE} or through the staging table.
     *
     * @param kept a condition that selects the columns to copy to the staging table; all other columns get their
     *     defaults
     */
    private void sendRows(Runnable byUpdate, String kept, String recipe) {
        block.when(table.isVersioned(), () -> block.refuse(recipe));
        probeTriggerPrivilege();
        block.statement("SET shareddb_column=IF(" + cannotExchange() + ",NULL," + table.partitionColumn() + ")");
        block.open("IF NOT " + mayHaveTrigger("UPDATE") + " AND (shareddb_rows<" + FEW_ROWS + " OR " + table.hasKey()
                + " OR (shareddb_column IS NULL AND " + table.has("statistics", "index_type='BTREE'") + ")) THEN");
        byUpdate.run();
        block.open("ELSEIF shareddb_column IS NOT NULL THEN");
        exchange(kept);
        block.open("ELSEIF NOT shareddb_sees_triggers THEN");
        block.refuse(PRIVILEGE_RECIPE);
        block.open("ELSE");
        block.refuse(recipe);
        block.statement("END IF");
    }

    /**
     * Detects whether the account can see triggers. That requires the {@code TRIGGER} privilege, which may come from a
     * role. The probe therefore tries to create an invalid trigger and checks the error code.
     */
    private void probeTriggerPrivilege() {
        block.statement("BEGIN DECLARE EXIT HANDLER FOR " + UNKNOWN_COLUMN + " SET shareddb_sees_triggers=TRUE");
        block.statement("DECLARE EXIT HANDLER FOR SQLEXCEPTION SET shareddb_sees_triggers=FALSE");
        block.dynamic("CREATE TRIGGER " + secondTable + " BEFORE UPDATE ON " + alter.table() + " FOR EACH ROW SET NEW."
                + prefix + "_none=0");
        block.statement("END");
    }

    private String mayHaveTrigger(String event) {
        return "((NOT shareddb_sees_triggers) OR " + table.hasTrigger(event) + ")";
    }

    /** Adds the {@code UPDATE}. Columns with {@code ON UPDATE} keep their values. */
    private void update(String assignments) {
        block.statement("SET shareddb_list="
                + table.columns(
                        TableFacts.QUOTED_COLUMN + ",'='," + TableFacts.QUOTED_COLUMN, "extra LIKE '%on update%'"));
        block.assembled(
                block.literal(ownSettings + "UPDATE " + (alter.ignores() ? "IGNORE " : "") + alter.table() + " SET"),
                "CONCAT_WS(','," + assignments + ",shareddb_list)");
        block.statement(COMMIT);
    }

    /**
     * Returns a condition that is true if {@code EXCHANGE PARTITION} cannot be used. MariaDB cannot lock a sequence
     * twice. Before 11.4, the validation of an exchange waits for its own locks.
     */
    private String cannotExchange() {
        long sequences = staged.parts(Source.SEQUENCE).count();
        return String.join(
                " OR ",
                Boolean.toString(sequences > 1),
                table.has("tables", "create_options REGEXP 'partitioned|_rows'"),
                table.has("statistics", "index_type<>'BTREE'"),
                table.hasForeignKey(),
                "(VERSION() REGEXP '^(10|11[.][0-3])[.]' AND " + (sequences > 0 ? "TRUE" : mayHaveTrigger("%")) + ")");
    }

    private void exchange(String kept) {
        block.statement("SET shareddb_list=" + table.columns(TableFacts.QUOTED_COLUMN, kept));
        block.statement("SET shareddb_counter=" + table.counter());
        block.dynamic(UNLOCK);
        block.dynamic("CREATE TABLE " + secondTable + " LIKE " + alter.table());
        block.assembled(
                block.literal("ALTER TABLE " + secondTable + " PARTITION BY KEY("),
                "shareddb_column",
                "') PARTITIONS 1'");
        block.dynamic("LOCK TABLES " + alter.table() + " WRITE, " + secondTable + " WRITE"
                + staged.parts(Source.SEQUENCE)
                        .map(part -> ", " + part.name() + " WRITE")
                        .collect(Collectors.joining()));
        block.assembled(
                block.literal(
                        "SET STATEMENT sql_mode='NO_AUTO_VALUE_ON_ZERO', check_constraint_checks=0 FOR INSERT INTO "
                                + secondTable + " ("),
                "shareddb_list,') SELECT',shareddb_list",
                block.literal("FROM " + alter.table() + " USE INDEX ()"));
        block.statement(COMMIT);
        block.dynamic("ALTER TABLE " + secondTable + " EXCHANGE PARTITION p0 WITH TABLE " + alter.table()
                + " /*M!110400 WITHOUT VALIDATION */");
        block.dynamic("DROP TABLE " + secondTable);
        block.when(usesSequence(), () -> block.dynamic(UNLOCK));
        sendCounter();
    }

    /** Replicates the {@code AUTO_INCREMENT} counter, because rolled-back inserts consume IDs only on the leader. */
    private void sendCounter() {
        block.when(
                "shareddb_counter IS NOT NULL",
                () -> block.assembled(block.literal(altering("AUTO_INCREMENT=")), "shareddb_counter"));
    }

    private String altering(String items) {
        return allSettings + "ALTER TABLE " + alter.table() + " " + items;
    }

    /**
     * Returns a condition that is true if the table uses a sequence. MariaDB cannot alter such a table while it is
     * locked.
     */
    private String usesSequence() {
        return staged.parts(Source.SEQUENCE).findAny().isPresent() ? "TRUE" : table.usesSequence();
    }

    private String hasColumn(String name) {
        return table.has("columns", "column_name=" + block.literal(name));
    }

    /** Returns the name of a block variable that is false if {@code IF NOT EXISTS} finds that the column exists. */
    private String isNew(NewColumn column) {
        return staged.name(column) + "_is_new";
    }
}
