package io.shareddb.proxy.mysql.wire;

import io.shareddb.engine.mysql.flavor.StatementPolicy;
import io.shareddb.engine.mysql.sql.TextTooLargeException;
import io.shareddb.engine.role.NodeState;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.proxy.core.FailedLogins;
import io.shareddb.proxy.mysql.sql.StateKind;
import java.time.Duration;

/**
 * The errors that the proxy itself reports. They use the engines' numbers and messages where those exist. An
 * application can raise any number and SQLSTATE, so nodes recognize each other's errors by the complete message.
 */
public final class ProxyErrors {
    /** The engine's error for a write in a read-only transaction. */
    public static final int READ_ONLY_TRANSACTION = 1792;

    /** The engine's error for a statement that one of its options forbids, such as {@code --read-only}. */
    public static final int OPTION_PREVENTS_STATEMENT = 1290;

    /** The engine's error for a statement that it cannot parse. */
    public static final int SYNTAX_ERROR = 1064;

    private static final int NOT_SUPPORTED = 1235;
    private static final int CONNECTION_LOST = 2013; // No engine sends this client-side error.
    private static final int NOT_LEADER = 9001; // No engine uses this number.
    private static final int UNTRACEABLE = 9002;
    private static final String NOT_LEADER_SQL_STATE = "sd001"; // SIGNAL cannot raise a state in lower case.
    private static final String OUTCOME_UNKNOWN_SQL_STATE = "08007";

    private static final String STATE_LOST =
            "the leader changed or the connection to its engine ended, and this session has lost state (";

    private ProxyErrors() {}

    public static ErrPacket tooManyConnections() {
        return new ErrPacket(1040, "08004", "Too many connections");
    }

    public static ErrPacket tooManyFailedLogins() {
        return new ErrPacket(1129, "HY000", FailedLogins.REFUSAL);
    }

    public static ErrPacket tooManyFromAddress(String user, int connections) {
        return new ErrPacket(
                1226,
                "42000",
                "User '" + user + "' has exceeded the 'max_connections_per_address' resource (current value: "
                        + connections + ")");
    }

    /** Returns whether the engine has reached its connection limit. */
    public static boolean isTooManyConnections(ErrPacket error) {
        return error.number() == 1040;
    }

    public static ErrPacket addressRefused(String address) {
        return new ErrPacket(
                1130,
                null,
                "Host '" + address
                        + "' is not allowed to connect to this Shared DB node; add it to the setting ALLOWED_CLIENTS");
    }

    public static ErrPacket accessDenied(String user, String address, boolean usingPassword) {
        return new ErrPacket(
                1045,
                "28000",
                "Access denied for user '" + user + "'@'" + address + "' (using password: "
                        + (usingPassword ? "YES" : "NO") + ")");
    }

    /**
     * Returns the error for a client whose account cannot be used, because the engine matches the node's address to
     * another account.
     *
     * @param match a phrase that describes what the engine matched
     */
    public static ErrPacket accountUnreachable(String identity, String match) {
        return new ErrPacket(
                1045,
                "28000",
                "Access denied: " + identity
                        + " cannot be used through Shared DB, because the node logs in to the engine from its"
                        + " own address, which matches " + match
                        + "; make the client's account the most specific one for that address too");
    }

    public static ErrPacket passwordChanged() {
        return new ErrPacket(1045, "28000", "Access denied: the password has changed since this session's login");
    }

    /** Returns the error for a session whose name and address have come to match another account. */
    public static ErrPacket otherAccount(String found, String expected) {
        return new ErrPacket(1045, "28000", "Access denied: the login matches " + found + " instead of " + expected);
    }

    /** Returns whether the engine allows the account only to change its password. */
    public static boolean isPasswordExpired(ErrPacket error) {
        return error.number() == 1820;
    }

    public static ErrPacket passwordExpired() {
        return new ErrPacket(
                1862,
                "HY000",
                "Your password has expired. To log in you must change it using a client that supports expired"
                        + " passwords.");
    }

    public static boolean isAccessDenied(ErrPacket error) {
        return error.number() == 1045;
    }

    public static ErrPacket tlsRequired() {
        return new ErrPacket(
                3159,
                "HY000",
                "Connections using insecure transport are prohibited: this Shared DB node requires TLS"
                        + " (CLIENT_TLS=require)");
    }

    public static ErrPacket unknownCommand(int command) {
        return new ErrPacket(1047, "08S01", "Unknown command 0x" + Integer.toHexString(command));
    }

    public static ErrPacket refusedCommand(String name) {
        return new ErrPacket(
                NOT_SUPPORTED,
                "42000",
                name + " is not supported by Shared DB: it would bypass replication and affect one engine only");
    }

    /** Returns a permanent refusal. Drivers would take error 1290 for a read-only server, and retry elsewhere. */
    public static ErrPacket refused(StatementPolicy.Refusal refusal) {
        return new ErrPacket(
                NOT_SUPPORTED, "42000", "Shared DB refuses " + refusal.statement() + ": " + refusal.reason());
    }

    /** Returns the refusal of a text that exceeds the limits of a check or a rewrite. */
    public static StatementPolicy.Refusal tooLarge(TextTooLargeException cause) {
        return new StatementPolicy.Refusal(
                "this text", cause.getMessage() + " to be replicated; send it in smaller parts");
    }

    public static ErrPacket noLeader(Duration waited) {
        return new ErrPacket(
                OPTION_PREVENTS_STATEMENT,
                "HY000",
                "no leader: this statement needs the leader, and none was available for " + waited.toMillis()
                        + " ms (LEADER_WAIT); nothing was executed, try again");
    }

    /** Returns the error for a statement that found this node's engine in service, but got no connection to it. */
    public static ErrPacket engineUnreachable(boolean leading, Duration waited, String reason) {
        return new ErrPacket(
                OPTION_PREVENTS_STATEMENT,
                "HY000",
                "cannot connect to " + (leading ? "the leader's" : "this node's") + " engine (" + reason + "): waited "
                        + waited.toMillis() + " ms; nothing was executed, try again");
    }

    /** Returns the error for a read that neither the local engine nor another node could serve. */
    public static ErrPacket noEngineForRead(Duration waited, NodeState state) {
        return new ErrPacket(
                OPTION_PREVENTS_STATEMENT,
                "HY000",
                "no leader, and this node's engine cannot answer reads (state " + state + ")" + ": waited "
                        + waited.toMillis() + " ms; nothing was executed, try again or use another node");
    }

    /** Returns the error for a read while the age of the local engine's data is unknown. */
    public static ErrPacket staleRead(Duration withoutLeader) {
        return new ErrPacket(
                OPTION_PREVENTS_STATEMENT,
                "HY000",
                "no leader for " + withoutLeader.toSeconds()
                        + " s: the data on this node may be stale (to read it anyway, use consistency=eventual"
                        + " or set STALE_READS=allow); nothing was executed");
    }

    public static ErrPacket diskFull(String reason) {
        return new ErrPacket(
                1021,
                "HY000",
                "Disk full: " + reason + "; nothing was executed. Free some disk space. Reads, COMMIT, DROP and"
                        + " TRUNCATE still work");
    }

    public static ErrPacket definitionsUnreadable() {
        return new ErrPacket(
                OPTION_PREVENTS_STATEMENT,
                "HY000",
                "cannot check the tables and programs of this statement; nothing was executed."
                        + " Try again, or see the leader's log");
    }

    public static ErrPacket restoring() {
        return new ErrPacket(
                1290, "HY000", "A restore is being applied; nothing was executed. Try again when it is done");
    }

    /**
     * Returns the error with which a node reports that it is not the leader and has executed nothing. It is sent only
     * to other nodes, never to clients. A {@link HandoverPacket} precedes it.
     */
    public static ErrPacket notLeader() {
        return new ErrPacket(NOT_LEADER, NOT_LEADER_SQL_STATE, "this node does not lead; nothing was executed");
    }

    /** Returns the error for a command whose preamble has failed. A node treats it like {@link #notLeader}. */
    public static ErrPacket preambleFailed(ErrPacket cause) {
        if (isNotLeader(cause)) {
            return cause; // The peer needs the handover that precedes this error.
        }
        return new ErrPacket(NOT_LEADER, NOT_LEADER_SQL_STATE, "nothing was executed after error " + cause.number());
    }

    public static boolean isNotLeader(ErrPacket error) {
        return error.number() == NOT_LEADER && NOT_LEADER_SQL_STATE.equals(error.sqlState());
    }

    /** Returns the error with which the leader asks another node to send its traced commit again as a plain one. */
    public static ErrPacket untraceable() {
        return new ErrPacket(UNTRACEABLE, "SD002", "this commit cannot be traced; nothing was executed");
    }

    /** Returns whether another node reports that the outcome of a forwarded command is unknown. */
    public static boolean isOutcomeUnknown(ErrPacket error) {
        return error.equals(outcomeUnknown());
    }

    public static ErrPacket rolledBack() {
        return new ErrPacket(
                1213,
                "40001",
                "the leader changed or its engine was lost: the transaction was rolled back; try restarting it");
    }

    /** Returns the error for a partly answered read that gave way to the applier. */
    public static ErrPacket readEvicted() {
        return new ErrPacket(
                1213,
                "40001",
                "the read was ended because this node's applier waited for a lock (READ_CONFLICT_WAIT); repeat it, or"
                        + " use a transaction to run it on the leader");
    }

    /**
     * Returns the error for a lost engine connection, which is sent only to other nodes. For a client, the proxy closes
     * the connection instead, because libmariadb would treat the packet as malformed. The client then reports this
     * error itself.
     */
    public static ErrPacket connectionLost() {
        return new ErrPacket(
                CONNECTION_LOST,
                "08S01",
                "Lost connection to server during query: the engine or the node that executed this"
                        + " statement failed; the statement was not retried, because it may be the cause");
    }

    /** Returns the error for a statement that is refused because it has crashed engines. */
    public static ErrPacket poisonQuery(Duration blockedFor) {
        return new ErrPacket(
                OPTION_PREVENTS_STATEMENT,
                "HY000",
                "Shared DB refuses this statement for " + (blockedFor.toSeconds() + 1)
                        + " s: engines crashed more than once while executing it; nothing was executed");
    }

    /** Returns whether the error is {@link #connectionLost()}, raised by this node or by another node. */
    public static boolean isConnectionLost(ErrPacket error) {
        return error.equals(connectionLost());
    }

    public static ErrPacket outcomeUnknown() {
        return new ErrPacket(
                1105,
                OUTCOME_UNKNOWN_SQL_STATE,
                "outcome unknown: the leader changed or its engine was lost while this statement may"
                        + " have been committing; check whether it committed before you retry");
    }

    public static ErrPacket wrongValue(String variable, String value, String expected) {
        return new ErrPacket(
                1231,
                "42000",
                "Variable '" + variable + "' can't be set to the value of '" + value + "' (expected: " + expected
                        + ")");
    }

    /** Returns the error with which engines refuse a write in a read-only transaction. */
    public static ErrPacket readOnlySession() {
        return new ErrPacket(READ_ONLY_TRANSACTION, "25006", "Cannot execute statement in a READ ONLY transaction");
    }

    public static ErrPacket unknownVariable(String variable) {
        return new ErrPacket(1193, "HY000", "Unknown system variable '" + variable + "'");
    }

    public static ErrPacket readOnlyVariable(String variable) {
        return new ErrPacket(1238, "HY000", "Variable '" + variable + "' is a read only variable");
    }

    public static ErrPacket unknownPrepared(long id, String commandName) {
        return new ErrPacket(1243, "HY000", "Unknown prepared statement handler (" + id + ") given to " + commandName);
    }

    public static ErrPacket noCursor(long id) {
        return new ErrPacket(1421, "HY000", "The statement (" + id + ") has no open cursor.");
    }

    public static ErrPacket typesMissing() {
        return new ErrPacket(
                1105,
                "HY000",
                "this large execution omits its parameter types, and the engine connection has not"
                        + " received them before; nothing was executed, prepare the statement again");
    }

    /**
     * Returns the error for an exceeded session memory limit. Its number makes drivers fall back to client-side
     * prepared statements.
     */
    public static ErrPacket sessionMemoryFull(long sessionBytes, long nodeBytes) {
        return new ErrPacket(
                1461,
                "42000",
                "Shared DB keeps at most " + (sessionBytes >> 20)
                        + " MB of prepared statements and settings for a session, and " + (nodeBytes >> 20)
                        + " MB for all sessions (a quarter of the operator's heap); close statements, or raise -Xmx");
    }

    /**
     * Returns the error for an oversized statement. It has the number of the {@code max_allowed_packet} error, but the
     * connection stays open.
     */
    public static ErrPacket statementTooLong(long maxBytes) {
        return new ErrPacket(
                1153,
                "HY000",
                "Shared DB accepts statements of at most " + (maxBytes >> 20)
                        + " MB on this node (a third of the operator's heap); nothing was executed. Send large"
                        + " values as parameters of a server-side prepared statement, or give the node more memory");
    }

    public static ErrPacket mustPrepareAgain() {
        return new ErrPacket(
                1615,
                "HY000",
                "Prepared statement needs to be re-prepared: it moves to another engine connection, and the"
                        + " session's sql_mode or character set has changed since it was prepared");
    }

    public static ErrPacket noDatabase() {
        return new ErrPacket(1046, "3D000", "No database selected");
    }

    public static ErrPacket stateLost(StateKind kind) {
        return new ErrPacket(1053, "08S01", STATE_LOST + kind.label() + "); connect again");
    }

    public static boolean isStateLost(ErrPacket error) {
        return error.number() == 1053 && error.message().startsWith(STATE_LOST);
    }

    public static ErrPacket shutdown() {
        return new ErrPacket(1053, "08S01", "Server shutdown in progress");
    }

    public static ErrPacket killed() {
        return new ErrPacket(1927, "70100", "Connection was killed");
    }

    public static ErrPacket interrupted() {
        return new ErrPacket(1317, "70100", "Query execution was interrupted");
    }

    /**
     * Returns whether the error terminates a block without running its handler. This applies to {@code KILL QUERY}, a
     * statement timeout, and an error with the SQLSTATE of a warning.
     */
    public static boolean bypassesHandlers(ErrPacket error) {
        return error.number() == 1317 || error.number() == 1969 || "01000".equals(error.sqlState());
    }

    /** Returns whether the database does not exist or the account may not access it. */
    public static boolean isDatabaseUnavailable(ErrPacket error) {
        return error.number() == 1049 || error.number() == 1044;
    }

    /** Returns whether the account was dropped or locked, or has a different or expired password. */
    public static boolean isLoginRefused(ErrPacket error) {
        return error.number() == 1045 || error.number() == 3118 || error.number() == 4151 || error.number() == 1862;
    }

    /** Returns whether MariaDB or MySQL has blocked the account after too many wrong passwords. */
    public static boolean isAccountBlocked(ErrPacket error) {
        return error.number() == 4150 || error.number() == 3955;
    }

    /** Returns whether the account has reached its connection limit. */
    public static boolean isAccountLimit(ErrPacket error) {
        return error.number() == 1203 || error.number() == 1226;
    }

    /**
     * Returns the error for an open session whose account can no longer open an engine connection. The SQLSTATE makes
     * connection pools replace the session.
     */
    public static ErrPacket accountChanged(ErrPacket refusal) {
        return new ErrPacket(
                refusal.number(),
                "08S01",
                refusal.message() + "; the account has changed since this session logged in; connect again");
    }

    public static ErrPacket notOwner(long id) {
        return new ErrPacket(1095, "HY000", "You are not owner of thread " + id);
    }

    public static ErrPacket peersOnly() {
        return new ErrPacket(1227, "42000", "Access denied; only the nodes of the cluster may send this statement");
    }

    public static ErrPacket killFailed(Throwable cause) {
        return new ErrPacket(
                1105,
                "HY000",
                "cannot reach the engine that executes the statement, so the statement continues: "
                        + cause.getMessage());
    }

    /** Returns whether the variable does not exist or has no session scope. */
    public static boolean isNoSessionVariable(ErrPacket error) {
        return error.number() == 1193 || error.number() == 1238;
    }

    public static boolean isUnknownThread(ErrPacket error) {
        return error.number() == 1094;
    }

    public static ErrPacket unknownThread(long id) {
        return new ErrPacket(1094, "HY000", "Unknown thread id: " + id);
    }
}
