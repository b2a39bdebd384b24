package io.shareddb.engine.mysql.copy;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.admin.AdminSession;
import io.shareddb.engine.mysql.admin.Quoting;
import io.shareddb.engine.snapshot.SnapshotFrame;
import io.shareddb.engine.snapshot.SnapshotFrame.Statement.Kind;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes the DDL and account statements of a snapshot. Not thread-safe. */
final class Definitions {
    private static final Logger log = LoggerFactory.getLogger(Definitions.class);

    /**
     * The errors for an unknown column, table or routine, a default role that was not granted, and a proxy privilege
     * that the operator lacks.
     */
    private static final Set<Integer> NOT_THERE = Set.of(1054, 1146, 1305, 3530, 1698);

    private final AdminSession session;
    private final LoadDialect dialect;
    private final Consumer<String> phase;
    private final List<SnapshotFrame.Statement> waiting = new ArrayList<>();

    /**
     * Creates an executor for one load.
     *
     * @param phase receives the name of the object that is being created
     */
    Definitions(AdminSession session, LoadDialect dialect, Consumer<String> phase) {
        this.session = session;
        this.dialect = dialect;
        this.phase = phase;
    }

    /** Discards the deferred statements because the snapshot restarts. */
    void forget() {
        waiting.clear();
    }

    /** Executes a statement, or defers it if it may depend on objects that do not exist yet. */
    void make(SnapshotFrame.Statement statement) {
        if (statement.kind() == Kind.VIEW || statement.kind() == Kind.GRANT) {
            waiting.add(statement);
            return;
        }
        makeWaiting();
        phase.accept(statement.name());
        try {
            execute(statement);
        } catch (SQLException e) {
            throw cannotMake(statement, e);
        }
    }

    /**
     * Executes a statement with its original session settings, because the engine stores the character set and
     * collation of views and triggers. The text itself is always sent as UTF-8.
     */
    private void execute(SnapshotFrame.Statement statement) throws SQLException {
        if (!statement.database().isEmpty()) {
            session.executeRaw("USE " + Quoting.name(statement.database()));
        }
        boolean context = !statement.charset().isEmpty();
        if (context) {
            session.executeRaw("SET SESSION sql_mode=" + Quoting.string(statement.sqlMode()) + ", collation_connection="
                    + statement.collation()
                    + (keepsMeaning(statement) ? ", character_set_client=" + statement.charset() : ""));
        }
        try {
            session.executeRaw(statement.sql());
        } finally {
            if (context) {
                session.executeRaw("SET SESSION sql_mode='NO_AUTO_VALUE_ON_ZERO', character_set_client=utf8mb4,"
                        + " collation_connection=DEFAULT");
                session.executeRaw("SET SESSION character_set_connection=utf8mb4");
            }
        }
    }

    private static boolean keepsMeaning(SnapshotFrame.Statement statement) {
        return statement.charset().toLowerCase(Locale.ROOT).startsWith("utf8")
                || StandardCharsets.US_ASCII.newEncoder().canEncode(statement.sql());
    }

    /**
     * Executes the deferred statements. A view may use views that come later, and a grant may refer to a view, so
     * failed statements are retried as long as a round makes progress.
     */
    void makeWaiting() {
        List<SnapshotFrame.Statement> left = new ArrayList<>(waiting);
        waiting.clear();
        if (!left.isEmpty()) {
            session.execute("COMMIT");
            dialect.afterAccounts(session); // Views need their definers to exist.
        }
        while (!left.isEmpty()) {
            Map<SnapshotFrame.Statement, SQLException> failed = new LinkedHashMap<>();
            for (SnapshotFrame.Statement statement : left) {
                phase.accept(statement.name());
                try {
                    execute(statement);
                } catch (SQLException e) {
                    failed.put(statement, e);
                }
            }
            if (failed.size() == left.size()) {
                failed.forEach(Definitions::leaveOut);
                return;
            }
            left = List.copyOf(failed.keySet());
        }
    }

    /** Skips a statement that cannot succeed, which means that its object is invalid on the source as well. */
    private static void leaveOut(SnapshotFrame.Statement statement, SQLException reason) {
        if (statement.kind() == Kind.GRANT && !NOT_THERE.contains(reason.getErrorCode())) {
            throw cannotMake(statement, reason);
        }
        log.warn("skipping an invalid definition in the copy: {} reason={}", statement.name(), reason.getMessage());
    }

    private static EngineException cannotMake(SnapshotFrame.Statement statement, SQLException reason) {
        return new EngineException(
                "cannot create " + statement.name() + ": error " + reason.getErrorCode() + " " + reason.getMessage(),
                reason);
    }
}
