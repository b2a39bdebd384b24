package io.shareddb.engine.mysql.flavor;

import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.TransactionId;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The flavor-specific details that a proxy needs to manage client sessions. Stateless. */
public interface SessionDialect {
    /**
     * Returns the statement that makes the engine report the state that the proxy tracks. The proxy sends it once on
     * each new backend connection and after each reset.
     */
    default String setup() {
        return setup(Set.of());
    }

    /**
     * Returns the setup statement for a client that tracks additional variables.
     *
     * @param variables the variable names in lower case; {@code *} means all variables
     */
    String setup(Set<String> variables);

    /** Returns the lower-case names of the system variables that {@link #setup()} makes the engine report. */
    Set<String> trackedVariables();

    /**
     * Returns the version string in an engine's greeting, from which clients derive the supported features.
     *
     * @param version the result of {@code VERSION()}
     */
    String greetingVersion(String version);

    /** Returns a query that yields the single value {@code 0} once a follower's engine has applied {@code gtid}. */
    default String awaitAppliedQuery(TransactionId gtid, Duration timeout) {
        return awaitPositionQuery(gtid.text(), timeout);
    }

    /**
     * Returns a query that yields the single value {@code 0} once a follower's engine has applied everything up to
     * {@code position}.
     */
    default String awaitAppliedQuery(EnginePosition position, Duration timeout) {
        return awaitPositionQuery(position.text(), timeout);
    }

    /** Returns the query of {@link #awaitAppliedQuery} for a GTID or position in the engine's notation. */
    String awaitPositionQuery(String position, Duration timeout);

    /**
     * Returns the statement that kills connection {@code connectionId}, or only its current query, without interrupting
     * a commit that is waiting.
     */
    String killStatement(long connectionId, boolean queryOnly);

    /**
     * Returns whether a reset restores the engine's default character set and collation instead of those with which the
     * client logged in.
     */
    boolean resetRestoresDefaultCharset();

    /**
     * Returns the message of error 4031, which the engine sends before it disconnects an idle client, or empty if the
     * engine disconnects silently.
     */
    Optional<String> idleTimeoutMessage();

    /**
     * Returns the lower-case name of the session variable that reports the GTID of a commit, or an empty string if the
     * flavor has a dedicated GTID tracker.
     */
    String gtidVariable();

    /**
     * Returns the protected session variables by lower-case name, each with the only value that clients may assign, as
     * the engine reports it. {@link #setup} makes the engine report these variables.
     *
     * <p>A session that bypasses {@link StatementPolicy}, for example with dynamic SQL, is closed when the engine
     * reports another value. Engines also report assignments that change nothing.
     */
    Map<String, String> protectedVariables();

    /** Returns whether an engine of {@code version} still supports {@code COM_PROCESS_INFO}. */
    boolean supportsProcessInfo(String version);
}
