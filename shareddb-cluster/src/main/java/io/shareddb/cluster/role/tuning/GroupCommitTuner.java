package io.shareddb.cluster.role.tuning;

import io.shareddb.cluster.role.loop.RoleExecutor;
import io.shareddb.engine.RelayEngine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies the leader's engine of lasting changes in the number of concurrent writers. Role thread only. The engine is
 * called on another thread, so that the role can still detect a hung engine.
 */
public final class GroupCommitTuner {
    private static final Logger log = LoggerFactory.getLogger(GroupCommitTuner.class);

    private final RoleExecutor executor;
    private int configuredWriters;
    private int lastSample;
    private boolean updateInFlight;

    public GroupCommitTuner(RoleExecutor executor) {
        this.executor = executor;
    }

    /** Resets the state when the engine starts to lead and has not received a writer count yet. */
    public void reset() {
        configuredWriters = 0;
        lastSample = 0;
    }

    /**
     * Samples the number of writers. The engine is updated only when two consecutive samples agree, because a brief
     * spike does not justify a change of settings.
     */
    public void sample(int writers, RelayEngine engine) {
        int rounded = roundDown(writers);
        boolean stable = rounded == lastSample;
        lastSample = rounded;
        if (!stable || rounded == configuredWriters || updateInFlight) {
            return;
        }
        configuredWriters = rounded;
        updateInFlight = true;
        executor.runBlocking(
                () -> {
                    engine.expectWriters(rounded);
                    return rounded;
                },
                (_, failure) -> {
                    updateInFlight = false;
                    if (failure != null) {
                        log.debug("cannot pass the number of writers to the engine: {}", failure.toString());
                    }
                });
    }

    /** Rounds down to 1, 2, 3, 4, 6, 8, 12, 16, 24 and so on, because small differences have no effect. */
    static int roundDown(int writers) {
        if (writers < 4) {
            return Math.max(0, writers);
        }
        int power = Integer.highestOneBit(writers);
        return writers >= power + power / 2 ? power + power / 2 : power;
    }
}
