package io.shareddb.engine.mysql.flavor.mariadb.ddl;

import io.shareddb.engine.mysql.client.EngineErrors;
import io.shareddb.engine.mysql.sql.AlterTable;
import io.shareddb.engine.mysql.sql.AlterTable.Item;
import io.shareddb.engine.mysql.sql.DdlParser.DdlStatement;
import io.shareddb.engine.mysql.sql.DefaultExpression.Source;
import io.shareddb.engine.mysql.sql.NewColumn;
import io.shareddb.engine.mysql.sql.Quoting;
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
 * {@code UPDATE}. If that would fire triggers, be slow or be unsafe, they are written to a staging table, whose content
 * is then swapped with that of the table by {@code EXCHANGE PARTITION}.
 */
final class DeterministicAlter {
    /** The prefix of every compound statement that this class generates. */
    static final String BLOCK_PREFIX =
            "SET STATEMENT group_concat_max_len=1048576, sql_big_selects=1, sql_safe_updates=0"
                    + " FOR BEGIN NOT ATOMIC DECLARE shareddb_rows,";

    /**
     * The minimum row count at which an {@code UPDATE} needs an index. Without one, followers scan the whole table for
     * each updated row.
     */
    private static final int SMALL_TABLE_ROWS = 2_000;

    private static final Pattern NON_COPYING_ALGORITHM = Pattern.compile("(?i)ALGORITHM[ =]+(INSTANT|NOCOPY|INPLACE)");
    private static final String COMMIT = "COMMIT AND NO CHAIN NO RELEASE";
    private static final String UNLOCK = "UNLOCK TABLES";
    private static final String DEFAULT_VALUE_MESSAGE = "Shared DB cannot compute this default for existing rows:"
            + " add the column without it, fill it by UPDATE, then set the default";
    private static final String ROW_ORDER_MESSAGE =
            "Shared DB cannot number these rows identically on all nodes: create a new table"
                    + " with the key, fill it by INSERT ... SELECT, rename it, and add any foreign keys and triggers";
    private static final String TRIGGER_PRIVILEGE_MESSAGE =
            "Shared DB must know whether this table has triggers: grant the privilege TRIGGER on it to this account";

    private final AlterTable alter;
    private final String clientSettings;
    private final String allSettings;
    private final String prefix =
            "shareddb_" + Integer.toHexString(ThreadLocalRandom.current().nextInt());
    private final String orderColumn = prefix + "_order";
    private final String stagingTable;
    private final TableExpressions table;
    private final StagedColumns staged;
    private final SqlBlock block;

    /**
     * Prepares the rewrite of one statement.
     *
     * @param settings the {@code SET STATEMENT … FOR} prefix under which all engines compute the same values, or empty
     *     if none is needed
     * @param alwaysCopied whether the engine copies the table for any new column
     */
    DeterministicAlter(DdlStatement ddl, String settings, boolean alwaysCopied, boolean backslashEscapes) {
        alter = ddl.alter().orElseThrow();
        clientSettings = ddl.settings().isEmpty() ? "" : "SET STATEMENT " + ddl.settings() + " FOR ";
        allSettings = settings;
        stagingTable =
                (alter.database().isEmpty() ? "" : Quoting.identifier(alter.database()) + ".") + prefix + "_rows";
        table = TableExpressions.of(alter.database(), alter.name(), backslashEscapes);
        staged = new StagedColumns(alter, prefix, alwaysCopied);
        block = new SqlBlock(backslashEscapes);
    }

    /**
     * Returns the compound statement.
     *
     * @param original the client's statement, without {@code SET STATEMENT}
     */
    String toSql(String original) {
        block.addStatement(BLOCK_PREFIX + " shareddb_counter BIGINT UNSIGNED");
        block.addStatement("DECLARE shareddb_list, shareddb_column LONGTEXT CHARSET utf8mb4");
        block.addStatement("DECLARE shareddb_locked, shareddb_sees_triggers BOOL DEFAULT FALSE");
        for (NewColumn column : staged.all()) {
            block.addStatement("DECLARE " + isNewVariable(column) + " BOOL DEFAULT "
                    + (column.ifNotExists() ? "NOT " + hasColumn(column.unquotedName()) : "TRUE"));
        }
        block.addStatement("DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN " + cleanupSql() + "; RESIGNAL; END");
        block.addClause("IF " + table.isTemporary() + " OR NOT " + table.has("tables", "table_type<>'VIEW'") + " THEN");
        block.addDynamic(clientSettings + original);
        if (staged.all().isEmpty() && !alter.addsAutoIncrement()) {
            block.addClause("ELSEIF " + table.isOrdered() + " THEN");
            block.addDynamic(allSettings + original);
        }
        block.addClause("ELSE");
        block.addIf("NOT " + usesSequence(), this::lockIfPermitted);
        block.addStatement("SET shareddb_rows=" + table.isVersioned()
                + "+(NOT shareddb_locked)+(SELECT COUNT(*) FROM (SELECT 1 FROM " + alter.table() + " LIMIT "
                + SMALL_TABLE_ROWS
                + ") few)");
        block.addClause("IF shareddb_rows=0 AND "
                + staged.parts(Source.SESSION).findAny().isEmpty() + " THEN");
        block.addDynamic(allSettings + original);
        block.addClause("ELSE");
        addSteps();
        block.addStatement("END IF");
        block.addDynamic(UNLOCK);
        block.addStatement("END IF");
        return block + "END";
    }

    /**
     * Returns a statement that removes the invisible columns and the staging table if {@link #toSql} fails. The engine
     * runs no error handler after a kill.
     */
    String cleanupSql() {
        String columns = Stream.concat(staged.all().stream().map(staged::stagingName), Stream.of(orderColumn))
                .map(name -> "DROP IF EXISTS " + name)
                .collect(Collectors.joining(", "));
        return "BEGIN NOT ATOMIC EXECUTE IMMEDIATE '" + UNLOCK + "'; IF "
                + new TableExpressions(table.schema(), "'" + prefix + "_rows'").has("tables", "TRUE")
                + " THEN DROP TABLE "
                + stagingTable
                + "; END IF; IF " + table.has("columns", "column_name LIKE '" + prefix + "%'")
                + " THEN EXECUTE IMMEDIATE "
                + block.literal(alterSql(columns)) + "; END IF; END";
    }

    /**
     * Locks the table if the account is allowed to. Without the lock, rows that other sessions insert concurrently get
     * the default of the invisible column.
     */
    private void lockIfPermitted() {
        block.addStatement(
                "BEGIN DECLARE EXIT HANDLER FOR " + EngineErrors.DATABASE_ACCESS_DENIED + " SET shareddb_locked=FALSE");
        lock();
        block.addStatement("END");
    }

    private void lock() {
        block.addDynamic("LOCK TABLES " + alter.table() + " WRITE " + alter.waitClause());
        block.addStatement("SET shareddb_locked=TRUE");
    }

    private void addSteps() {
        staged.all().forEach(column -> block.addIf(isNewVariable(column), () -> addStagedColumn(column)));
        if (!staged.perRowColumns().isEmpty()) {
            block.addIf(
                    staged.perRowColumns().stream().map(this::isNewVariable).collect(Collectors.joining(" OR ")),
                    this::fillStagedColumns);
        }
        if (alter.dependsOnRowOrder()) {
            block.addIf("NOT " + table.isOrdered(), this::replicateRowOrder);
            block.addStatement("SET shareddb_counter=" + table.nextAutoIncrement());
            replicateAutoIncrement();
        }
        block.addIf(usesSequence(), () -> block.addDynamic(UNLOCK));
        block.addConcatenated(
                block.literal(allSettings + "ALTER " + AlterTable.SAME_ORDER
                        + (alter.hasIgnore() ? " IGNORE TABLE " : " TABLE ") + alter.table()),
                alter.items().stream().map(this::finalItem).collect(Collectors.joining(",", "CONCAT_WS(', ',", ")")),
                block.literal(alter.partitioning()));
    }

    private String finalItem(Item item) {
        String text = block.literal(item.text());
        return item.column()
                .filter(staged.all()::contains)
                .map(column -> "IF(" + isNewVariable(column) + "," + block.literal(staged.revealClause(column)) + ","
                        + text + ")")
                .orElse(text);
    }

    private void addStagedColumn(NewColumn column) {
        String name = staged.stagingName(column);
        String invisible = name + " " + column.type() + " INVISIBLE ";
        String add = "ADD " + invisible;
        if (staged.perRowColumns().contains(column)) {
            block.addDynamic(alterSql(add + "NULL"));
            block.addDynamic(alterSql("MODIFY " + invisible + "NULL DEFAULT " + staged.defaultExpression(column)));
            return;
        }
        block.addConcatenated(
                block.literal(alterSql(add + (column.notNull() ? "NOT NULL" : "NULL") + " DEFAULT")),
                StagedColumns.defaultWithLiterals(column, block::literal));
    }

    private void fillStagedColumns() {
        if (alter.items().stream()
                .anyMatch(item -> NON_COPYING_ALGORITHM.matcher(item.text()).matches())) {
            block.addStatement(
                    "SIGNAL SQLSTATE '0A000' SET MYSQL_ERRNO=1845, MESSAGE_TEXT='This default changes each row."
                            + " Try ALGORITHM=COPY'");
            return;
        }
        List<NewColumn> columns = staged.perRowColumns();
        String assignments = columns.stream()
                .map(column -> "IF(" + isNewVariable(column) + ","
                        + block.literal(staged.stagingName(column) + "=" + staged.defaultExpression(column)) + ",NULL)")
                .collect(Collectors.joining(","));
        String names = columns.stream().map(staged::stagingName).collect(Collectors.joining("','", "('", "')"));
        replicateRows(() -> addUpdate(assignments), "column_name NOT IN " + names, DEFAULT_VALUE_MESSAGE);
    }

    /**
     * Replicates the leader's row order. The table stays locked from this point, because each engine would order new
     * rows differently.
     */
    private void replicateRowOrder() {
        block.addIf(usesSequence(), () -> block.addError(ROW_ORDER_MESSAGE));
        block.addIf("NOT shareddb_locked", this::lock);
        replicateRows(
                () -> {
                    block.addDynamic(alterSql("ADD " + orderColumn + " BIGINT INVISIBLE"));
                    addUpdate(block.literal(orderColumn + "=ROWNUM()"));
                    block.addDynamic(alterSql("ORDER BY " + orderColumn));
                    block.addDynamic(alterSql("DROP " + orderColumn));
                },
                "TRUE",
                ROW_ORDER_MESSAGE);
    }

    /**
     * Replicates the leader's rows, either by an {@code UPDATE} or through the staging table.
     *
     * @param copiedColumns a condition that selects the columns to copy to the staging table; all other columns get
     *     their defaults
     */
    private void replicateRows(Runnable updateSteps, String copiedColumns, String errorMessage) {
        block.addIf(table.isVersioned(), () -> block.addError(errorMessage));
        probeTriggerPrivilege();
        block.addStatement("SET shareddb_column=IF(" + cannotExchange() + ",NULL," + table.partitionColumn() + ")");
        block.addClause("IF NOT " + mayHaveTrigger("UPDATE")
                + " AND (shareddb_rows<" + SMALL_TABLE_ROWS + " OR "
                + table.hasUniqueKey() + " OR (shareddb_column IS NULL AND "
                + table.has("statistics", "index_type='BTREE'") + ")) THEN");
        updateSteps.run();
        block.addClause("ELSEIF shareddb_column IS NOT NULL THEN");
        exchangePartition(copiedColumns);
        block.addClause("ELSEIF NOT shareddb_sees_triggers THEN");
        block.addError(TRIGGER_PRIVILEGE_MESSAGE);
        block.addClause("ELSE");
        block.addError(errorMessage);
        block.addStatement("END IF");
    }

    /**
     * Detects whether the account can see triggers. That requires the {@code TRIGGER} privilege, which may come from a
     * role. The probe therefore tries to create an invalid trigger and checks the error code.
     */
    private void probeTriggerPrivilege() {
        block.addStatement(
                "BEGIN DECLARE EXIT HANDLER FOR " + EngineErrors.UNKNOWN_COLUMN + " SET shareddb_sees_triggers=TRUE");
        block.addStatement("DECLARE EXIT HANDLER FOR SQLEXCEPTION SET shareddb_sees_triggers=FALSE");
        block.addDynamic("CREATE TRIGGER " + stagingTable + " BEFORE UPDATE ON " + alter.table()
                + " FOR EACH ROW SET NEW." + prefix + "_none=0");
        block.addStatement("END");
    }

    private String mayHaveTrigger(String event) {
        return "((NOT shareddb_sees_triggers) OR " + table.hasTrigger(event) + ")";
    }

    /** Adds the {@code UPDATE}. Columns with {@code ON UPDATE} keep their values. */
    private void addUpdate(String assignments) {
        block.addStatement("SET shareddb_list="
                + table.columnList(
                        TableExpressions.QUOTED_COLUMN + ",'='," + TableExpressions.QUOTED_COLUMN,
                        "extra LIKE '%on update%'"));
        block.addConcatenated(
                block.literal(
                        clientSettings + "UPDATE " + (alter.hasIgnore() ? "IGNORE " : "") + alter.table() + " SET"),
                "CONCAT_WS(','," + assignments + ",shareddb_list)");
        block.addStatement(COMMIT);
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

    private void exchangePartition(String copiedColumns) {
        block.addStatement("SET shareddb_list=" + table.columnList(TableExpressions.QUOTED_COLUMN, copiedColumns));
        block.addStatement("SET shareddb_counter=" + table.nextAutoIncrement());
        block.addDynamic(UNLOCK);
        block.addDynamic("CREATE TABLE " + stagingTable + " LIKE " + alter.table());
        block.addConcatenated(
                block.literal("ALTER TABLE " + stagingTable + " PARTITION BY KEY("),
                "shareddb_column",
                "') PARTITIONS 1'");
        block.addDynamic("LOCK TABLES " + alter.table() + " WRITE, " + stagingTable + " WRITE"
                + staged.parts(Source.SEQUENCE)
                        .map(part -> ", " + part.name() + " WRITE")
                        .collect(Collectors.joining()));
        block.addConcatenated(
                block.literal(
                        "SET STATEMENT sql_mode='NO_AUTO_VALUE_ON_ZERO', check_constraint_checks=0 FOR INSERT INTO "
                                + stagingTable + " ("),
                "shareddb_list,') SELECT',shareddb_list",
                block.literal("FROM " + alter.table() + " USE INDEX ()"));
        block.addStatement(COMMIT);
        block.addDynamic("ALTER TABLE " + stagingTable + " EXCHANGE PARTITION p0 WITH TABLE " + alter.table()
                + " /*M!110400 WITHOUT VALIDATION */");
        block.addDynamic("DROP TABLE " + stagingTable);
        block.addIf(usesSequence(), () -> block.addDynamic(UNLOCK));
        replicateAutoIncrement();
    }

    /** Replicates the {@code AUTO_INCREMENT} counter, because rolled-back inserts consume IDs only on the leader. */
    private void replicateAutoIncrement() {
        block.addIf(
                "shareddb_counter IS NOT NULL",
                () -> block.addConcatenated(block.literal(alterSql("AUTO_INCREMENT=")), "shareddb_counter"));
    }

    private String alterSql(String items) {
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
    private String isNewVariable(NewColumn column) {
        return staged.stagingName(column) + "_is_new";
    }
}
