package io.shareddb.engine.postgresql.server;

import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.postgresql.wal.WalPosition;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** A node's PostgreSQL engine, as the proxy and the admin features use it. Thread-safe. */
public interface PostgresServer {
    /** The operator's superuser. It has no password, and no client may log in with it. */
    String OPERATOR_ROLE = "shareddb_operator";

    /**
     * The role of admin tokens and the local CLI. It has no password, and the same privileges as the
     * clients' account {@code DB_USER}, of which it is a member.
     */
    String CLUSTER_ROLE = "shareddb_cluster";

    /** The role of API tokens with the scope {@code read}. It has no password, and can only read rows. */
    String READ_ROLE = "shareddb_read";

    /** The role of API tokens with the scope {@code write} or {@code operate}, which can also change rows. */
    String WRITE_ROLE = "shareddb_write";

    /** The role that owns {@link #METADATA_DATABASE}. It has no password and no other privileges. */
    String METADATA_ROLE = "shareddb_metadata";

    /** The database with the cluster's tokens, secrets and audit log. Clients cannot connect to it or drop it. */
    String METADATA_DATABASE = "shareddb";

    /** The {@code application_name} with which a replication connection can acknowledge commits. */
    String QUORUM_APPLICATION = "shareddb_quorum";

    /** The time for which a follower may rely on {@link #whenVisible} after it has requested {@link #retainRows}. */
    Duration ANNOUNCEMENT_PERIOD = Duration.ofSeconds(5);

    /** Returns the server of a process that the PostgreSQL family has created. */
    static PostgresServer of(EngineProcess process) {
        return (PostgresServer) process;
    }

    /**
     * Returns the Unix domain socket of the engine. Only the operator can reach it, and the engine accepts any role on
     * it without a password. The caller must therefore authenticate its client first.
     */
    Path socket();

    /** Returns the number of sessions that the engine accepts in addition to the operator's own. */
    int sessionLimit();

    /** Returns whether transactions are serializable by default, which a standby cannot provide. */
    default boolean defaultsToSerializable() {
        return false;
    }

    /**
     * Borrows a pooled connection of {@link #OPERATOR_ROLE} to {@link #METADATA_DATABASE}, for short statements.
     * Blocks. The caller closes the connection.
     */
    Connection operatorConnection() throws SQLException;

    /**
     * Executes {@code statement} for all nodes, on the leader. Blocks for a few seconds at most.
     *
     * @param role the session's current role, whose privileges count
     * @param author the account for the audit log
     * @throws SQLException with the message and the SQLSTATE for the client
     */
    void alterSystem(AlterSystem statement, String role, String author) throws SQLException;

    /** Returns whether the engine runs, and the operator has not begun to stop it. Does not block. */
    boolean isServing();

    /**
     * Keeps this leader's engine from removing the rows that a follower's reads can see. The request replaces the
     * previous one of the same reader, and expires after five seconds. Does not block, and does nothing on a follower.
     *
     * @param xid the oldest transaction ID to protect, with its epoch; 0 for none
     */
    void retainRows(long reader, long xid);

    /**
     * Returns a stage that completes, on any thread, once this leader's engine shows every commit up to
     * {@code position} that a follower's read may have seen. The stage is already complete unless a follower has
     * recently requested {@link #retainRows}, or the leadership is new. It fails if the engine does not answer. Does
     * not block. The caller applies its own timeout, and must not cancel the stage.
     */
    CompletionStage<Void> whenVisible(WalPosition position);

    /** Returns whether this follower's engine shows all commits up to {@code position}. Cheap; does not block. */
    boolean hasReplayed(WalPosition position);

    /**
     * Returns a stage that completes, on any thread, once {@link #hasReplayed} holds. It fails if the engine stops
     * following first. The caller applies its own timeout, and cancels the stage when it gives up.
     */
    CompletionStage<Void> whenReplayed(WalPosition position);

    /**
     * Returns a number that changes when this follower's engine has replayed a commit that may have changed a system
     * catalog of any database. It changes no later than {@link #hasReplayed}. Cheap; does not block.
     */
    long catalogVersion();

    /**
     * Confirms the commits that may not have waited for a quorum, for example because of a cancel request. Also records
     * new and dropped logical slots. Does not block.
     *
     * @return a stage that completes, on any thread, with true once a quorum has every commit that this leader's engine
     *     made before the call, and with false if the outcome is unknown because the leadership has ended
     */
    CompletionStage<Boolean> confirmCommits();

    /**
     * Confirms the WAL that logical decoding can have read so far. Unlike {@link #confirmCommits}, this method usually
     * writes no WAL, which a consumer would receive in turn. The result has the same meaning. Does not block.
     */
    CompletionStage<Boolean> confirmFlushed();
}
