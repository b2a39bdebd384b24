package io.shareddb.engine.mysql.flavor;

import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.TransactionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The flavor-specific details that a proxy needs to manage client sessions. Variable names are in lower case.
 *
 * @param fixedTrackers the assignments of the tracking variables that clients may not change
 * @param trackersFormat the assignments of the other tracking variables, with {@code %s} for the list of variables
 * @param trackedVariables the system variables that {@link #setup} makes the engine report
 * @param protectedVariables the tracked variables that clients may not change, each with its value as the engine
 *     reports it. A session that bypasses {@link StatementPolicy}, for example with dynamic SQL, is closed when the
 *     engine reports another value. Engines also report assignments that change nothing.
 * @param awaitQuery builds the query of {@link #awaitAppliedQuery} from a GTID or position and a timeout
 * @param killCommand the form of {@code KILL} that does not interrupt a commit that is waiting for its quorum
 * @param resetRestoresDefaultCharset whether a reset restores the engine's default character set and collation instead
 *     of those with which the client logged in
 * @param idleTimeoutMessage the message of error 4031, which the engine sends before it disconnects an idle client;
 *     empty if the engine disconnects silently
 * @param greeting implements {@link #greetingVersion}
 * @param processInfo implements {@link #supportsProcessInfo}
 */
public record SessionDialect(
        List<String> fixedTrackers,
        String trackersFormat,
        Set<String> trackedVariables,
        Map<String, String> protectedVariables,
        BiFunction<String, Duration, String> awaitQuery,
        String killCommand,
        boolean resetRestoresDefaultCharset,
        Optional<String> idleTimeoutMessage,
        UnaryOperator<String> greeting,
        Predicate<String> processInfo) {

    private static final String ALL_VARIABLES = "*";

    /** Returns the variables that are tracked on every flavor, followed by {@code flavorVariables}. */
    public static Set<String> commonVariablesAnd(String... flavorVariables) {
        Set<String> names = new LinkedHashSet<>(List.of(
                "autocommit",
                "character_set_client",
                "character_set_connection",
                "character_set_results",
                "time_zone",
                "sql_mode"));
        names.addAll(List.of(flavorVariables));
        return Collections.unmodifiableSet(names);
    }

    /**
     * Returns the statement that makes the engine report the state that the proxy tracks. The proxy sends it once on
     * each new backend connection and after each reset.
     *
     * @param clientVariables as for {@link #restoreTracking}
     */
    public String setup(Set<String> clientVariables) {
        List<String> assignments = new ArrayList<>(fixedTrackers);
        assignments.add(trackers(clientVariables));
        return "SET SESSION " + String.join(", ", assignments);
    }

    /**
     * Returns the statement that restores the proxy's tracking after a client has changed it. The statement omits the
     * fixed trackers, because MySQL refuses their assignment in a transaction.
     *
     * <p>If a variable is listed under two names, such as {@code transaction_isolation} and {@code tx_isolation}, the
     * engine reports the first. The client's names therefore come first.
     *
     * @param clientVariables the variable names; {@code *} means all variables
     */
    public String restoreTracking(Set<String> clientVariables) {
        return "SET SESSION " + trackers(clientVariables);
    }

    private String trackers(Set<String> clientVariables) {
        Set<String> names = new LinkedHashSet<>(clientVariables);
        names.addAll(trackedVariables);
        return trackersFormat.formatted(names.contains(ALL_VARIABLES) ? ALL_VARIABLES : String.join(",", names));
    }

    /**
     * Returns the version string in an engine's greeting, from which clients derive the supported features.
     *
     * @param version the result of {@code VERSION()}
     */
    public String greetingVersion(String version) {
        return greeting.apply(version);
    }

    /** Returns whether an engine of {@code version} still supports {@code COM_PROCESS_INFO}. */
    public boolean supportsProcessInfo(String version) {
        return processInfo.test(version);
    }

    /** Returns a query that yields the single value {@code 0} once a follower's engine has applied {@code gtid}. */
    public String awaitAppliedQuery(TransactionId gtid, Duration timeout) {
        return awaitQuery.apply(gtid.text(), timeout);
    }

    /**
     * Returns a query that yields the single value {@code 0} once a follower's engine has applied everything up to
     * {@code position}.
     */
    public String awaitAppliedQuery(EnginePosition position, Duration timeout) {
        return awaitQuery.apply(position.text(), timeout);
    }

    /** Returns the statement that kills connection {@code connectionId}, or only its current query. */
    public String killStatement(long connectionId, boolean queryOnly) {
        return killCommand + (queryOnly ? " QUERY " : " CONNECTION ") + Long.toUnsignedString(connectionId);
    }
}
