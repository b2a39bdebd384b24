package io.shareddb.proxy.mysql.replay;

import io.shareddb.engine.role.RoleView;
import io.shareddb.protocol.capability.StatusFlag;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.proxy.core.Router;
import io.shareddb.proxy.mysql.backend.Backend;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import io.shareddb.proxy.mysql.backend.InternalQuery;
import io.shareddb.proxy.mysql.client.AppliedWatermark;
import io.shareddb.proxy.mysql.client.Session;
import io.shareddb.proxy.mysql.sql.Statement;
import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.sql.Statement.Target;
import io.shareddb.proxy.mysql.sql.TransactionUse;
import io.shareddb.proxy.mysql.state.LocalTransaction;
import io.shareddb.proxy.mysql.state.LocalTransaction.Snapshot;
import io.shareddb.proxy.mysql.state.SessionState;
import io.shareddb.proxy.mysql.state.TrackedChanges;
import io.shareddb.proxy.mysql.wire.ProxyErrors;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Runs a session's read-only transactions on this follower's engine. A transaction that needs the leader moves there if
 * it has no snapshot, or if the log proves that the leader's snapshot is the same. Event loop only.
 */
public final class LocalTransactions {
    public static final String ROLLBACK = "ROLLBACK AND NO CHAIN NO RELEASE";
    private static final Pattern LEADER_SETTING = Pattern.compile("(?i)isolation|completion_type|auto_is_null|idle_");

    /** Matches statements that take no snapshot, although an engine may report a transactional read for them. */
    private static final Pattern METADATA =
            Pattern.compile("(?i)\\b(SHOW|EXPLAIN|DESCRIBE|INFORMATION_SCHEMA)\\b|^DESC");

    private final Session session;
    private TransactionUse use = TransactionUse.OTHER; // Refers to the current command, like the next two fields.
    private boolean beside; // The leader answers the command, and the transaction stays here.
    private boolean readsMetadata;
    private boolean openOnLeader; // Without autocommit, the leader may hold locks or savepoints without a status flag.
    private @Nullable Backend writableReader;

    public LocalTransactions(Session session) {
        this.session = session;
    }

    /**
     * Returns whether a command belongs on the local engine because of a read-only transaction.
     *
     * @param sql the statement that the command executes, or empty for none
     * @param database the default database of that statement
     */
    public boolean claims(RoleView view, Statement statement, String sql, String database) {
        SessionState state = session.state();
        LocalTransaction local = state.local();
        boolean follows = Router.Role.of(view) == Router.Role.FOLLOWER && !session.isPeer();
        use = TransactionUse.OTHER;
        openOnLeader &= !state.isAutocommit();
        if (!local.isOpen() && !(follows && !openOnLeader && mayBegin(statement))) {
            return false;
        }
        readsMetadata = local.needsCurrentData()
                && METADATA.matcher(sql + " " + database).find();
        boolean last = statement.target() == Target.LAST;
        use = last || statement.target() == Target.LEADER ? TransactionUse.of(sql, state.backslashEscapes()) : use;
        beside = local.snapshot() != Snapshot.NONE
                && (use == TransactionUse.INDEPENDENT || use == TransactionUse.GET_ACCESS_MODE)
                && usesPlainPrograms(sql, database);
        if ((local.isOpen() && !local.isAlive()) || state.variables().isNearlyFull()) {
            return false;
        }
        boolean readOnly = state.variables().isReadOnly();
        boolean inside = local.isOpen() || (readOnly && !state.isAutocommit());
        return switch (use) {
            case BEGIN_READ_ONLY -> follows && state.mayBeginLocally();
            case BEGIN -> readOnly && follows && state.mayBeginLocally();
            case END -> inside;
            case END_ON_LEADER -> false;
            case SET_READ_ONLY -> true;
            case SET_READ_WRITE -> local.isOpen() ? isReported() : readOnly;
            case DISABLE_AUTOCOMMIT -> readOnly || inside;
            case GET_ACCESS_MODE -> readOnly;
            case INDEPENDENT -> inside && last && state.lastRole() == ConnectionRole.READER;
            case QUERY ->
                !local.needsCurrentData()
                        && !TransactionUse.mayNeedLeader(database)
                        && usesPlainPrograms(sql, database);
            case OTHER -> inside && (follows || !local.needsCurrentData()) && runsLocally(statement, sql);
        };
    }

    private boolean mayBegin(Statement statement) {
        SessionState state = session.state();
        return (statement.target() == Target.LEADER || !state.isAutocommit())
                && (statement.kind() == Kind.BEGIN || state.variables().isReadOnly() || statement.kind() == Kind.SET)
                && state.mayBeginLocally();
    }

    private boolean runsLocally(Statement statement, String sql) {
        if (statement.mayPin() || statement.settingNames().stream().anyMatch(LEADER_SETTING.asPredicate())) {
            return false;
        }
        // A rollback to a savepoint discards a later snapshot, and a read of diagnostics does not wait for the engine.
        LocalTransaction local = session.state().local();
        boolean hasSavepoint = local.snapshot() != Snapshot.NONE && local.snapshotSeq() < 0;
        boolean taken = !local.needsCurrentData() || (hasSavepoint && statement.kind() == Kind.SAVEPOINT);
        return statement.target() == Target.LEADER
                ? taken
                        && (statement.kind() == Kind.SAVEPOINT
                                || (sql.isEmpty()
                                        && statement.kind() == Kind.READ
                                        && statement.removesPins().isEmpty()))
                : taken || statement.target() != Target.LAST || sql.isEmpty();
    }

    private boolean usesPlainPrograms(String sql, String database) {
        return session.cluster().programs().stream()
                .allMatch(programs ->
                        programs.arePlain(sql, database, session.state().backslashEscapes()));
    }

    private boolean isReported() {
        return session.state().lastStatus().has(StatusFlag.IN_TRANSACTION);
    }

    /**
     * Starts the step that must precede the command on {@code backend}, and returns its error. Returns null if there is
     * no step.
     */
    public @Nullable CompletionStage<Optional<ErrPacket>> prepare(
            Backend backend, Statement statement, AppliedWatermark watermark) {
        SessionState state = session.state();
        LocalTransaction local = state.local();
        boolean opens = !state.isAutocommit() && statement.kind() != Kind.SET && !statement.needsNoData();
        if (backend.route().role() == ConnectionRole.WRITER) {
            openOnLeader |= opens && !local.isOpen();
            return local.isOpen() && !beside ? move(backend, statement) : null;
        }
        if (backend == writableReader && use != TransactionUse.SET_READ_ONLY) {
            return InternalQuery.run(backend, "SET SESSION TRANSACTION READ ONLY")
                    .thenApply(result -> {
                        writableReader = result.error().isEmpty() ? null : backend;
                        return result.error().filter(error -> !result.isLost());
                    });
        }
        if (opens && !local.isOpen()) {
            local.restart(backend);
        }
        if (local.isOpen() && (local.snapshot() == Snapshot.NONE || statement.kind() == Kind.SAVEPOINT)) {
            local.snapshotSeq(statement.kind() == Kind.SAVEPOINT ? -1 : watermark.appliedSeq());
        }
        return null;
    }

    /** Records a completed command. {@code accesses} is the engine's transaction state, or empty if it is unchanged. */
    public void onCompleted(Backend backend, Statement statement, boolean failed, boolean readRows, String accesses) {
        SessionState state = session.state();
        LocalTransaction local = state.local();
        if (backend.route().role() == ConnectionRole.WRITER) {
            openOnLeader &= failed || (statement.kind() != Kind.COMMIT && statement.kind() != Kind.ROLLBACK);
        } else if (statement.has(Statement.Effect.SETS_ACCESS_MODE)) {
            writableReader = failed || use != TransactionUse.SET_READ_ONLY ? backend : null;
        } else if ((use.ends() && !failed) || !local.isOpen() || (state.isAutocommit() && !isReported())) {
            local.restart(
                    isReported() && !state.inTransaction() && !state.lost().any() ? backend : null);
        } else if (!isReported()) {
            local.snapshot(Snapshot.NONE);
        } else if ((readRows || use == TransactionUse.QUERY)
                && use != TransactionUse.INDEPENDENT
                && state.hasIsolation("REPEATABLE")) {
            boolean taken = accesses.isEmpty() ? local.snapshot() == Snapshot.TAKEN : accesses.startsWith("_R", 1);
            local.snapshot(taken && !readsMetadata ? Snapshot.TAKEN : Snapshot.POSSIBLE);
        }
    }

    private CompletionStage<Optional<ErrPacket>> move(Backend writer, Statement statement) {
        SessionState state = session.state();
        if (state.local().snapshot() == Snapshot.NONE || use.ends()) {
            return InternalQuery.run(writer, isReported() ? "START TRANSACTION READ ONLY" : "DO 0")
                    .thenCompose(this::finishMove);
        }
        state.localTransactions(state.localTransactions() && statement.changesRows()); // A retry uses the leader.
        ErrPacket refusal = !state.local().isAlive()
                ? ProxyErrors.snapshotLost()
                : statement.changesRows() ? ProxyErrors.readOnlySession() : ProxyErrors.snapshotIsLocal();
        return InternalQuery.run(writer, "START TRANSACTION READ ONLY, WITH CONSISTENT SNAPSHOT")
                .thenCompose(begun -> begun.error().isPresent()
                        ? finishMove(begun)
                        : leaderSeq(writer)
                                .thenCompose(seq -> seq <= state.local().snapshotSeq() && writer.isOpen()
                                        ? finishMove(begun)
                                        : rollBack(writer).thenApply(done -> Optional.of(refusal))));
    }

    /** Returns a sequence number that covers all commits that are visible on the leader. */
    private CompletionStage<Long> leaderSeq(Backend writer) {
        return writer.route().local()
                ? CompletableFuture.completedFuture(session.cluster().history().committedSeq())
                : InternalQuery.askProxy(writer, "SELECT @@" + TrackedChanges.SEQ)
                        .thenApply(result -> result.value().map(Long::parseLong).orElse(Long.MAX_VALUE));
    }

    private CompletionStage<Optional<ErrPacket>> finishMove(InternalQuery.Result begun) {
        if (begun.error().isPresent()) {
            return CompletableFuture.completedFuture(begun.error().filter(error -> !begun.isLost()));
        }
        session.state().endLocalTransaction();
        session.state().onResponse(ConnectionRole.WRITER, begun.status());
        openOnLeader = true;
        return rollBack(session.backends().get(ConnectionRole.READER)).thenApply(done -> Optional.empty());
    }

    /** Ends any transaction on {@code backend}, if necessary with the connection. */
    private static CompletionStage<Void> rollBack(@Nullable Backend backend) {
        if (backend != null && backend.isBusy()) {
            var unused = backend.channel().close();
        }
        return backend == null || !backend.channel().isActive()
                ? CompletableFuture.allOf()
                : InternalQuery.run(backend, ROLLBACK)
                        .thenAccept(result -> result.error().ifPresent(error -> {
                            var unused = backend.channel().close();
                        }));
    }
}
