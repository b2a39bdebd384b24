package io.shareddb.cluster.role.health;

import io.shareddb.cluster.role.loop.RoleExecutor;
import io.shareddb.engine.BrokenEngineException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Counts the failures of the engine process to distinguish corrupt data from transient problems. Role thread only. */
public final class EngineFailures {
    /** The limit for consecutive starts in which the engine exited or did not respond. */
    private static final int MAX_FAILED_STARTS = 5;

    /** The limit for consecutive crashes that each occurred within {@link #MIN_UPTIME} of the start. */
    private static final int MAX_EARLY_CRASHES = 5;

    /**
     * The limit for early crashes during a client statement. It is higher because the statement, not the data, is the
     * likely cause.
     */
    private static final int MAX_EARLY_CRASHES_WITH_CLIENTS = 20;

    private static final Duration MIN_UPTIME = Duration.ofSeconds(30);

    private final RoleExecutor executor;
    private int failedStarts;
    private int earlyCrashes;
    private int earlyCrashesWithClients;
    private long startedNanos;
    private String lastFailure = "";

    public EngineFailures(RoleExecutor executor) {
        this.executor = executor;
    }

    public void recordStart() {
        failedStarts = 0;
        startedNanos = executor.nanoTime();
    }

    /**
     * Records a failed start. Failures that do not indicate corrupt data, such as a port in use or a foreign data
     * directory, are ignored.
     */
    public void recordFailedStart(@Nullable Throwable failure) {
        if (failure instanceof BrokenEngineException) {
            failedStarts++;
            lastFailure = String.valueOf(failure.getMessage());
        }
    }

    /**
     * Records a crash of the engine process.
     *
     * @param description a description of the exit
     * @param duringClientStatements whether the engine was executing client statements
     */
    public void recordCrash(String description, boolean duringClientStatements) {
        if (executor.nanoTime() - startedNanos >= MIN_UPTIME.toNanos()) {
            earlyCrashes = 0;
            earlyCrashesWithClients = 0;
        } else if (duringClientStatements) {
            earlyCrashesWithClients++;
        } else {
            earlyCrashes++;
        }
        lastFailure = description;
    }

    /** Resets the counts after the engine's data was replaced. */
    public void reset() {
        failedStarts = 0;
        earlyCrashes = 0;
        earlyCrashesWithClients = 0;
    }

    /** Returns the reason why the data is considered corrupt, or empty if it is not. */
    public Optional<String> corruptionReason() {
        if (failedStarts >= MAX_FAILED_STARTS) {
            return Optional.of("the engine failed to start on its data " + failedStarts + " times: " + lastFailure);
        }
        return earlyCrashes >= MAX_EARLY_CRASHES || earlyCrashesWithClients >= MAX_EARLY_CRASHES_WITH_CLIENTS
                ? Optional.of("the engine exited " + (earlyCrashes + earlyCrashesWithClients)
                        + " times in a row within " + MIN_UPTIME.toSeconds() + "s of starting: " + lastFailure)
                : Optional.empty();
    }
}
