package io.shareddb.cluster.role.tuning;

import io.shareddb.cluster.role.loop.RoleExecutor;
import io.shareddb.engine.Engine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies the leader's engine of lasting changes in the number of concurrent writers. Role thread only. The engine is
 * called on another thread, so that the role can still detect a hung engine.
 */
public final class CommitGrouping {
    private static final Logger log = LoggerFactory.getLogger(CommitGrouping.class);

    private final RoleExecutor thread;
    private int told;
    private int seen;
    private boolean telling;

    public CommitGrouping(RoleExecutor thread) {
        this.thread = thread;
    }

    /** Resets the state when the engine starts to lead and has not received a writer count yet. */
    public void restart() {
        told = 0;
        seen = 0;
    }

    /**
     * Samples the number of writers. The engine is updated only when two consecutive samples agree, because a brief
     * spike does not justify a change of settings.
     */
    public void look(int writers, Engine engine) {
        int rounded = rounded(writers);
        boolean twice = rounded == seen;
        seen = rounded;
        if (!twice || rounded == told || telling) {
            return;
        }
        told = rounded;
        telling = true;
        thread.work(
                () -> {
                    engine.expectWriters(rounded);
                    return rounded;
                },
                (done, failure) -> {
                    telling = false;
                    if (failure != null) {
                        log.debug("the engine does not take the number of writers: {}", failure.toString());
                    }
                });
    }

    /** Rounds down to 1, 2, 3, 4, 6, 8, 12, 16, 24 and so on, because small differences have no effect. */
    static int rounded(int writers) {
        if (writers < 4) {
            return Math.max(0, writers);
        }
        int power = Integer.highestOneBit(writers);
        return writers >= power + power / 2 ? power + power / 2 : power;
    }
}
