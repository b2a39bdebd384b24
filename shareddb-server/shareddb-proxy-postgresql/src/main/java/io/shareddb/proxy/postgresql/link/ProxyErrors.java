package io.shareddb.proxy.postgresql.link;

import io.shareddb.engine.postgresql.wire.ErrorResponse;
import io.shareddb.proxy.core.FailedLogins;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** The errors that the proxy itself reports. Stateless. */
public final class ProxyErrors {
    public static final ErrorResponse ROLLED_BACK = ErrorResponse.error(
            "40001",
            "the connection to the engine was lost, for example in a failover; the transaction was rolled "
                    + "back, try again");
    public static final ErrorResponse ABORTED = ErrorResponse.error(
            "25P02", "current transaction is aborted, commands ignored until end of transaction block");
    public static final ErrorResponse OUTCOME_UNKNOWN = ErrorResponse.error(
            "08007",
            "the leader was lost during a statement that may have committed, so the outcome is unknown; check whether"
                    + " a change exists before you repeat it");
    /** Tells a peer that its statement must not be repeated. Clients never see this error. */
    public static final ErrorResponse ENGINE_CRASHED =
            ErrorResponse.fatal("08006", "the engine crashed while it was executing this statement");

    public static final ErrorResponse STATE_LOST = ErrorResponse.error(
            "57P01",
            "the connection to the engine was lost with session state that cannot be recreated, such as "
                    + "temporary tables, advisory locks or LISTEN; any open transaction was rolled back");
    public static final ErrorResponse LISTENER_LOST = ErrorResponse.error(
            "57P01",
            STATE_LOST.message() + "; to let new sessions listen again on a new leader, although they may miss"
                    + " notifications, run ALTER ROLE ... SET shareddb.resume_listening = on");
    public static final ErrorResponse IDENTITY_CHANGED = ErrorResponse.error(
            "57P01",
            "the session's role, its database or their default settings have changed, so the session cannot use this"
                    + " engine; connect again");
    public static final ErrorResponse LOCAL_LOCK = ErrorResponse.error(
            "25006", "a read-only session cannot take advisory locks, because other nodes would not respect them");
    public static final ErrorResponse LOCAL_SLOT = ErrorResponse.error(
            "25006", "a read-only session cannot use replication slots, because a follower has only copies of them");
    public static final ErrorResponse LOCAL_ALTER_SYSTEM =
            ErrorResponse.error("25006", "a read-only session cannot run ALTER SYSTEM");
    public static final ErrorResponse NEEDS_LEADER = ErrorResponse.error(
            "0A000",
            "only the leader has exact sequences, prepared transactions and statistics, and a transaction or session"
                    + " state binds this read-only session to a follower; read them first in a transaction, use a"
                    + " session that is not read-only, or SET shareddb.consistency = node for this node's values");
    public static final ErrorResponse REPLICATION_ENDED = ErrorResponse.fatal(
            "57P01", "the replication connection has lost the leader's engine; connect again to resume");
    public static final ErrorResponse TOO_MANY_SENDERS =
            ErrorResponse.fatal("53300", "the leader has reached its limit of replication connections");
    public static final ErrorResponse STAYS_READ_ONLY = ErrorResponse.error(
            "25006",
            "a session that starts read-only cannot switch to read-write; connect with"
                    + " options='-c default_transaction_read_only=off'");
    public static final ErrorResponse SHUTDOWN =
            ErrorResponse.error("57P01", "this node is shutting down; connect to another node");
    public static final ErrorResponse KILLED = ErrorResponse.error("57P01", "an administrator has ended this session");
    public static final ErrorResponse IDLE = ErrorResponse.error("57P05", "the session has been idle for too long");
    public static final ErrorResponse CANCELED =
            ErrorResponse.error("57014", "canceling statement due to user request");
    public static final ErrorResponse RESTORING =
            ErrorResponse.error("57P03", "a restore is being applied; nothing was executed, try again when it is done");
    public static final ErrorResponse ROLES_UNAVAILABLE =
            ErrorResponse.error("57P03", "no leader is available to check the login; try again");
    public static final ErrorResponse TOO_MANY_CLIENTS =
            ErrorResponse.error("53300", "this node has reached its limit of client connections");
    public static final ErrorResponse TOO_MANY_FAILED_LOGINS = ErrorResponse.error("53400", FailedLogins.REFUSAL);
    public static final ErrorResponse TOO_MANY_FROM_ADDRESS =
            ErrorResponse.error("53300", "this node has reached its limit of connections from one address");
    public static final ErrorResponse ENGINE_FULL = ErrorResponse.fatal("53300", "sorry, too many clients already");
    public static final ErrorResponse TLS_REQUIRED =
            ErrorResponse.error("28000", "this node accepts only connections with TLS; use sslmode=require");

    /** Tells a peer to send its statement to the next leader. Clients never see this error. */
    public static final ErrorResponse NOT_LEADER =
            ErrorResponse.fatal("SD001", "this node is not the leader; nothing was executed");

    /** Has the engine's own text and routine, by which drivers know that they must prepare the statement again. */
    public static final ErrorResponse RESULT_TYPE_CHANGED =
            new ErrorResponse("ERROR", "0A000", "cached plan must not change result type", "RevalidateCachedQuery");

    private static final Set<String> UNAVAILABLE = Set.of("57P01", "57P02", "57P03", NOT_LEADER.sqlState());

    private ProxyErrors() {}

    /** Returns whether {@code error} says that a server is stopping, starting or not the leader. */
    public static boolean isUnavailable(ErrorResponse error) {
        return UNAVAILABLE.contains(error.sqlState());
    }

    /** Returns whether an engine has ended a session on a signal, as after {@code pg_terminate_backend}. */
    public static boolean isTermination(ErrorResponse error) {
        return error.sqlState().equals(KILLED.sqlState()) && error.routine().equals("ProcessInterrupts");
    }

    /** Returns whether {@code error} is of the class that promises nothing about a running statement. */
    public static boolean isConnectionLoss(ErrorResponse error) {
        return error.sqlState().startsWith("08");
    }

    /** Returns whether an engine sends {@code error} only while it waits for the next statement. */
    public static boolean precedesExecution(ErrorResponse error) {
        return error.sqlState().equals(IDLE.sqlState());
    }

    public static ErrorResponse protocolViolation(String problem) {
        return ErrorResponse.fatal("08P01", "protocol violation: " + problem);
    }

    public static ErrorResponse loginRefused(String reason) {
        return ErrorResponse.fatal("28000", reason);
    }

    public static ErrorResponse wrongPassword(String user) {
        return ErrorResponse.fatal("28P01", "password authentication failed for user \"" + user + "\"");
    }

    /** Returns an error after which a driver with several hosts tries the next one. */
    public static ErrorResponse leaderOnly(Optional<InetSocketAddress> leader) {
        return ErrorResponse.fatal(
                "57P03",
                "only the leader accepts clients (LOGIN_ON_LEADER_ONLY): "
                        + leader.map(address -> "connect to " + address.getHostString() + ":" + address.getPort())
                                .orElse("no leader is known now, try again"));
    }

    public static ErrorResponse noLeader(Duration waited) {
        return ErrorResponse.error(
                "57P03",
                "no leader was available for " + waited.toMillis()
                        + " ms (LEADER_WAIT); nothing was executed, try again");
    }

    public static ErrorResponse behind(Duration waited) {
        return ErrorResponse.error(
                "57P03",
                "this session's engine has not caught up in " + waited.toMillis() + " ms (LEADER_WAIT); try again, use"
                        + " a session that is not read-only, or SET shareddb.consistency = eventual");
    }

    public static ErrorResponse staleRead(Duration withoutLeader) {
        return ErrorResponse.error(
                "57P03",
                "no leader for " + withoutLeader.toSeconds()
                        + " s: this node's data may be stale; to read it, SET shareddb.consistency = eventual");
    }

    public static ErrorResponse diskFull(String reason) {
        return ErrorResponse.error(
                "53100",
                "disk full: " + reason + "; nothing was executed. Reads, COMMIT, DROP and TRUNCATE still work");
    }

    public static ErrorResponse suspectedOfCrashes(Duration remaining) {
        return ErrorResponse.error(
                "57000",
                "this statement was running during several engine crashes, and is blocked for "
                        + (remaining.toSeconds() + 1) + " s");
    }

    public static ErrorResponse tooLarge(long bytes, long maxBytes) {
        return ErrorResponse.error(
                "54000",
                "message size: " + bytes + " bytes (expected: at most " + maxBytes
                        + "); send large values as parameters or with COPY");
    }

    public static ErrorResponse sessionMemoryFull(long sessionBytes, long nodeBytes) {
        return ErrorResponse.error(
                "53200",
                "prepared statements may use " + (sessionBytes >> 20) + " MB in one session and " + (nodeBytes >> 20)
                        + " MB in all sessions of a node; close statements, or raise -Xmx");
    }
}
