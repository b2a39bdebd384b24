package io.shareddb.cluster.role.health;

import io.shareddb.cluster.role.loop.RoleExecutor;
import io.shareddb.engine.BrokenEngineException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Counts how an engine's process fails, to tell data that are broken from trouble that passes. Role thread only. */
public final class EngineFailures {
    /** Starts in a row in which the program ended or did not answer. */
    private static final int FAILED_STARTS = 5;

    /** Lives in a row that ended by themselves, each before {@link #SHORT_LIFE}. */
    private static final int SHORT_LIVES = 5;

    /** The same where each ended while it executed something for a client, which is likely to be the reason. */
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

    /** A taken port, a folder that is not ours: that says nothing about the data. */
    public void doesNotStart(@Nullable Throwable failure) {
        if (failure instanceof BrokenEngineException) {
            failedStarts++;
            last = String.valueOf(failure.getMessage());
        }
    }

    /**
     * It ended by itself.
     *
     * @param underClients while it executed statements of clients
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

    /** Its data are other ones now. */
    public void replaced() {
        failedStarts = 0;
        shortLives = 0;
        shortLivesWithClients = 0;
    }

    /** Why the data are taken for broken; empty while they are not. */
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
