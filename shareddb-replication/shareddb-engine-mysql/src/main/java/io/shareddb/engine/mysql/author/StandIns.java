package io.shareddb.engine.mysql.author;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.admin.LocalWrites;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.sql.DdlSetting;
import java.io.IOException;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Owns the {@link StandIn} of one applier, and its procedure. Consecutive statements of an author share the account,
 * because each change of an account syncs the disk. Not thread-safe.
 */
final class StandIns {
    private final Supplier<EngineAccess> access;
    private final String spareDatabase;
    private @Nullable StandIn standIn;
    private @Nullable StandInProcedure procedure;

    StandIns(Supplier<EngineAccess> access, String spareDatabase) {
        this.access = access;
        this.spareDatabase = spareDatabase;
    }

    /**
     * Creates a procedure, and returns the statement that calls it. The engine must have made all earlier calls.
     *
     * @param body the procedure's statement, with one character per byte
     */
    String prepareCall(
            AdminSession session,
            LoggedStatement statement,
            String body,
            StandIn.Rights rights,
            Map<DdlSetting, String> settings) {
        if (standIn == null) {
            StandIn.dropAll(session); // An earlier connection of the applier may have left one.
        }
        return LocalWrites.call(session, () -> {
            try (BulkConnection connection = BulkConnection.openWithExecute(access.get())) {
                connection.execute("SET sql_log_bin=0, sql_mode=''");
                StandIn definer = standIn;
                if (definer == null || !definer.has(rights, connection)) {
                    if (definer != null) {
                        connection.execute(definer.dropSql());
                    }
                    definer = new StandIn(rights);
                    standIn = definer;
                    definer.create(connection, statement.mariaDb());
                }
                procedure = new StandInProcedure(definer, statement, spareDatabase);
                return procedure.create(connection, body, settings);
            } catch (IOException e) {
                throw new EngineException("cannot prepare a schema change: " + e.getMessage(), e);
            }
        });
    }

    boolean needsCleanUp() {
        return procedure != null || (standIn != null && !standIn.isReusable());
    }

    /** Drops the procedure, and an account that no later statement can use. */
    void cleanUp(AdminSession session) {
        LocalWrites.runUnlogged(session, () -> {
            if (procedure != null) {
                procedure.drop(session);
                procedure = null;
            }
            if (standIn != null && !standIn.isReusable()) { // It goes last, because a sweep looks for accounts.
                session.execute(standIn.dropSql());
                standIn = null;
            }
        });
    }
}
