package io.shareddb.engine.mysql.relay;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.check.AppliedDdl;
import io.shareddb.engine.check.DdlScope;
import io.shareddb.engine.mysql.catalog.Catalog;
import io.shareddb.engine.mysql.catalog.Column;
import io.shareddb.engine.mysql.catalog.TableName;
import io.shareddb.engine.mysql.changes.EventCursor;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.sql.AlterTable;
import io.shareddb.engine.mysql.sql.DdlParser;
import io.shareddb.engine.mysql.sql.DdlScopeParser;
import io.shareddb.engine.mysql.sql.LoggedSql;
import io.shareddb.engine.mysql.sql.NewColumn;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.engine.mysql.sql.TextTooLargeException;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.binlog.QueryEvent;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a follower will reproduce the rows that the leader computed in a logged {@code ALTER TABLE}. The
 * follower has applied all earlier transactions, so it has the table as the leader had it. Stateless.
 */
final class DdlInspector {
    private static final Logger log = LoggerFactory.getLogger(DdlInspector.class);
    private static final Pattern COUNTER_OPTION = Pattern.compile("(?i)AUTO_INCREMENT[ =]+\\d");

    private DdlInspector() {}

    /** Describes the statement of a DDL transaction. Blocks if it must query the engine. */
    static Optional<AppliedDdl> inspect(TransactionRecord transaction, AppliedKeys engine) throws IOException {
        EventCursor event = new EventCursor(transaction);
        while (event.next()) {
            if (event.type() == EventType.QUERY) {
                LoggedSql sql = event.statement();
                DdlScope scope = DdlScopeParser.parse(sql.database(), sql.text());
                boolean backslashEscapes = !QueryEvent.hasMode(event.head(), QueryEvent.NO_BACKSLASH_ESCAPES);
                boolean reproducible = scope.kind() != DdlScope.Kind.ROWS
                        || sql.text().contains(AlterTable.SAME_ORDER)
                        || isReproducible(sql, backslashEscapes, engine);
                return Optional.of(new AppliedDdl(transaction.seq(), scope.tables(), reproducible));
            }
        }
        return Optional.empty();
    }

    private static boolean isReproducible(LoggedSql sql, boolean backslashEscapes, AppliedKeys engine)
            throws IOException {
        try {
            Optional<AlterTable> suspect = DdlParser.parse(sql.text(), backslashEscapes, true, name -> false).stream()
                    .flatMap(ddl -> ddl.alter().stream())
                    .filter(alter -> alter.isNondeterministic(false))
                    .findFirst();
            return suspect.isEmpty() || engine.query(session -> isHarmless(suspect.get(), sql.database(), session));
        } catch (TextTooLargeException e) {
            return false;
        }
    }

    /** Returns whether the table's rows and keys leave the statement only one possible result. */
    private static boolean isHarmless(AlterTable alter, String defaultDatabase, AdminSession session) {
        try {
            return Catalog.of(session)
                    .table(alter.database().isEmpty() ? defaultDatabase : alter.database(), alter.name())
                    .filter(TableName::isBaseTable)
                    .filter(table -> hasOneResult(alter, table, session))
                    .isPresent();
        } catch (EngineException e) {
            log.debug("cannot inspect a table before its schema change: {}", e.toString());
            return false;
        }
    }

    private static boolean hasOneResult(AlterTable alter, TableName table, AdminSession session) {
        int rows = countUpToTwo(table, "TRUE", session);
        if (rows == 0) {
            return true;
        }
        List<Column> columns = Catalog.of(session).columns(table.database(), table.name());
        for (NewColumn added : alter.columns()) {
            if (added.defaultValue().isNondeterministic() && !isSkipped(added, columns)) {
                return false;
            }
        }
        boolean ordered =
                rows == 1 || (table.isTransactional() && columns.stream().anyMatch(Column::inPrimaryKey));
        if (alter.hasIgnore() && !ordered) {
            return false;
        }
        Optional<AlterTable.Item> numbering = alter.items().stream()
                .filter(AlterTable.Item::setsAutoIncrement)
                .findFirst();
        if (numbering.isEmpty()) {
            return true;
        }
        Optional<NewColumn> added = numbering.get().column();
        if (added.isPresent()) {
            return isSkipped(added.get(), columns) || (ordered && !inheritsCounter(alter, columns));
        }
        String name = numbering.get().autoIncrementColumn().replaceAll("[`\"]", "");
        return ordered || countUpToTwo(table, "IFNULL(" + Quoting.identifier(name) + ",0)=0", session) < 2;
    }

    private static boolean isSkipped(NewColumn added, List<Column> columns) {
        return added.ifNotExists() && columns.stream().anyMatch(column -> added.hasName(column.name()));
    }

    /** Returns whether numbering starts at the table's counter, which rolled-back inserts raise only on the leader. */
    private static boolean inheritsCounter(AlterTable alter, List<Column> columns) {
        return columns.stream().anyMatch(column -> column.extra().contains("auto_increment"))
                && alter.items().stream().map(AlterTable.Item::text).noneMatch(COUNTER_OPTION.asPredicate());
    }

    private static int countUpToTwo(TableName table, String condition, AdminSession session) {
        String source = table.quoted() + (table.isVersioned() ? " FOR SYSTEM_TIME ALL" : "");
        return session.values("SELECT 1 FROM " + source + " WHERE " + condition + " LIMIT 2")
                .size();
    }
}
