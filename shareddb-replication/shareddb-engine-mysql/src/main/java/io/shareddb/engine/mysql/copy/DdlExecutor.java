package io.shareddb.engine.mysql.copy;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.client.EngineErrors;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.engine.snapshot.SnapshotFrame;
import io.shareddb.engine.snapshot.SnapshotFrame.Statement.Kind;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes the DDL and account statements of a snapshot. Not thread-safe. */
final class DdlExecutor {
    private static final Logger log = LoggerFactory.getLogger(DdlExecutor.class);

    private final AdminSession session;
    private final LoadDialect dialect;
    private final Consumer<String> phaseListener;
    private final List<SnapshotFrame.Statement> deferred = new ArrayList<>();

    /**
     * Creates an executor for one load.
     *
     * @param phaseListener receives the name of the object that is being created
     */
    DdlExecutor(AdminSession session, LoadDialect dialect, Consumer<String> phaseListener) {
        this.session = session;
        this.dialect = dialect;
        this.phaseListener = phaseListener;
    }

    /** Discards the deferred statements because the snapshot restarts. */
    void reset() {
        deferred.clear();
    }

    /** Executes a statement, or defers it if it may depend on objects that do not exist yet. */
    void submit(SnapshotFrame.Statement statement) {
        if (statement.kind() == Kind.VIEW || statement.kind() == Kind.GRANT) {
            deferred.add(statement);
            return;
        }
        executeDeferred();
        phaseListener.accept(statement.name());
        try {
            execute(statement);
        } catch (SQLException e) {
            throw createFailure(statement, e);
        }
    }

    /**
     * Executes a statement with its original session settings, because the engine stores the character set and
     * collation of views and triggers. The text itself is always sent as UTF-8.
     */
    private void execute(SnapshotFrame.Statement statement) throws SQLException {
        if (!statement.database().isEmpty()) {
            session.executeRaw("USE " + Quoting.identifier(statement.database()));
        }
        boolean hasSettings = !statement.charset().isEmpty();
        if (hasSettings) {
            session.executeRaw("SET SESSION sql_mode=" + Quoting.string(statement.sqlMode()) + ", collation_connection="
                    + statement.collation()
                    + (canUseOriginalCharset(statement) ? ", character_set_client=" + statement.charset() : ""));
        }
        try {
            session.executeRaw(statement.sql());
        } finally {
            if (hasSettings) {
                session.executeRaw("SET SESSION sql_mode='NO_AUTO_VALUE_ON_ZERO', character_set_client=utf8mb4,"
                        + " collation_connection=DEFAULT");
                session.executeRaw("SET SESSION character_set_connection=utf8mb4");
            }
        }
    }

    private static boolean canUseOriginalCharset(SnapshotFrame.Statement statement) {
        return statement.charset().toLowerCase(Locale.ROOT).startsWith("utf8")
                || StandardCharsets.US_ASCII.newEncoder().canEncode(statement.sql());
    }

    /**
     * Executes the deferred statements. A view may use views that come later, and a grant may refer to a view, so
     * failed statements are retried as long as a round makes progress.
     */
    void executeDeferred() {
        List<SnapshotFrame.Statement> remaining = new ArrayList<>(deferred);
        deferred.clear();
        if (!remaining.isEmpty()) {
            session.execute("COMMIT");
            dialect.afterAccounts(session); // Views need their definers to exist.
        }
        while (!remaining.isEmpty()) {
            Map<SnapshotFrame.Statement, SQLException> failed = new LinkedHashMap<>();
            for (SnapshotFrame.Statement statement : remaining) {
                phaseListener.accept(statement.name());
                try {
                    execute(statement);
                } catch (SQLException e) {
                    failed.put(statement, e);
                }
            }
            if (failed.size() == remaining.size()) {
                failed.forEach(DdlExecutor::skipInvalid);
                return;
            }
            remaining = List.copyOf(failed.keySet());
        }
    }

    /** Skips a statement that cannot succeed, which means that its object is invalid on the source as well. */
    private static void skipInvalid(SnapshotFrame.Statement statement, SQLException cause) {
        if (statement.kind() == Kind.GRANT && !EngineErrors.DANGLING_GRANT.contains(cause.getErrorCode())) {
            throw createFailure(statement, cause);
        }
        log.warn("skipping an invalid definition in the copy: {} reason={}", statement.name(), cause.getMessage());
    }

    private static EngineException createFailure(SnapshotFrame.Statement statement, SQLException cause) {
        return new EngineException(
                "cannot create " + statement.name() + ": error " + cause.getErrorCode() + " " + cause.getMessage(),
                cause);
    }
}
