package io.shareddb.cluster.role.health;

import io.shareddb.cluster.role.loop.RoleExecutor;
import io.shareddb.engine.BrokenEngineException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Counts the failures of the engine process to distinguish corrupt data from transient problems. Role thread only. */
public final class EngineFailures {
    /** The limit for consecutive starts in which the engine exited or did not respond. */
    private static final int FAILED_STARTS = 5;

    /** The limit for consecutive crashes that each occurred within {@link #SHORT_LIFE} of the start. */
    private static final int SHORT_LIVES = 5;

    /**
     * The limit for early crashes during a client statement. It is higher because the statement is the likely cause.
     */
    private static final int LIVES_WITH_CLIENTS = 20;

    private static final Duration SHORT_LIFE = Duration.ofSeconds(30);

    private final RoleExecutor thread;
    private int failedStarts;
    private int shortLives;
    private int shortLivesWithClients;
    private long startedNanos;
    private String last = "";

    public EngineFailures(RoleExecutor thread) {
        this.thread = thread;
    }

    public void started() {
        failedStarts = 0;
        startedNanos = thread.nanoTime();
    }

    /**
     * Records a failed start. Failures that do not indicate corrupt data, such as a port in use or a foreign data
     * directory, are ignored.
     */
    public void doesNotStart(@Nullable Throwable failure) {
        if (failure instanceof BrokenEngineException) {
            failedStarts++;
            last = String.valueOf(failure.getMessage());
        }
    }

    /**
     * Records a crash of the engine process.
     *
     * @param how a description of the exit
     * @param underClients whether the engine was executing client statements
     */
    public void ended(String how, boolean underClients) {
        if (thread.nanoTime() - startedNanos >= SHORT_LIFE.toNanos()) {
            shortLives = 0;
            shortLivesWithClients = 0;
        } else if (underClients) {
            shortLivesWithClients++;
        } else {
            shortLives++;
        }
        last = how;
    }

    /** Resets the counts after the engine's data was replaced. */
    public void replaced() {
        failedStarts = 0;
        shortLives = 0;
        shortLivesWithClients = 0;
    }

    /** Returns the reason why the data is considered corrupt, or empty if it is not. */
    public Optional<String> verdict() {
        if (failedStarts >= FAILED_STARTS) {
            return Optional.of("the engine failed to start on its data " + failedStarts + " times: " + last);
        }
        return shortLives >= SHORT_LIVES || shortLivesWithClients >= LIVES_WITH_CLIENTS
                ? Optional.of("the engine exited " + (shortLives + shortLivesWithClients) + " times in a row within "
                        + SHORT_LIFE.toSeconds() + "s of starting: " + last)
                : Optional.empty();
    }
}
