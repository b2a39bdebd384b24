package io.shareddb.engine.mysql.flavor.mysql;

import io.shareddb.engine.mysql.client.EngineErrors;
import io.shareddb.engine.mysql.flavor.DdlDialect.RewriteResult;
import io.shareddb.engine.mysql.flavor.DdlDialect.RewriteResult.Step;
import io.shareddb.engine.mysql.sql.AlterTable;
import io.shareddb.engine.mysql.sql.Quoting;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;

/**
 * Makes all engines number the rows of an InnoDB table without a key in the leader's order.
 *
 * <p>The leader writes ascending values to an invisible column, which then becomes the clustered key. The client's
 * statement reads the rows in that order, and drops the column. The lock ends before that statement, because the key
 * also orders later rows. A lost connection therefore cannot make the engines differ.
 */
final class RowNumbering {
    /** The engine checks for {@code SUPER} only after it has found the {@code TRIGGER} privilege. */
    private static final int BINLOG_NEEDS_SUPER = 1419;

    private RowNumbering() {}

    /** @param keptColumns an assignment {@code ,c=c} for each column with {@code ON UPDATE} */
    static RewriteResult rewrite(AlterTable alter, String keptColumns) {
        String column =
                "shareddb_" + Integer.toHexString(ThreadLocalRandom.current().nextInt()) + "_order";
        String alterTable = "ALTER " + AlterTable.SAME_ORDER + " TABLE " + alter.table();
        String definition = column + " BIGINT UNSIGNED INVISIBLE";
        String trigger = alter.database().isEmpty() ? column : Quoting.qualified(alter.database(), column);
        List<Step> steps = List.of(
                // This invalid trigger proves that the account would have seen the table's triggers.
                new Step(
                        "CREATE TRIGGER " + trigger + " BEFORE UPDATE ON " + alter.table() + " FOR EACH ROW SET NEW."
                                + column + "=0",
                        Set.of(EngineErrors.UNKNOWN_COLUMN, BINLOG_NEEDS_SUPER)),
                new Step("LOCK TABLES " + alter.table() + " WRITE"),
                new Step(alterTable + " ADD " + definition),
                new Step("UPDATE /*+ SET_VAR(sql_safe_updates=0) */ " + alter.table() + " SET " + column
                        + "=UUID_SHORT()" + keptColumns),
                new Step(alterTable + " MODIFY " + definition + " NOT NULL AUTO_INCREMENT UNIQUE"),
                new Step("UNLOCK TABLES"));
        String items = alter.items().stream().map(AlterTable.Item::text).collect(Collectors.joining(", "));
        return new RewriteResult(
                alterTable + " DROP " + column + ", " + items + " " + alter.partitioning(),
                List.of(alterTable + " DROP " + column, "UNLOCK TABLES"),
                Optional.empty(),
                steps);
    }
}
