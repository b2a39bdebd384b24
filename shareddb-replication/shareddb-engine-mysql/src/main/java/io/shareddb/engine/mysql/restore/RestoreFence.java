package io.shareddb.engine.mysql.restore;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.flavor.EngineAccess;

/** Makes the leader's proxy reject client writes while a restore has changed the schema only partially. Thread-safe. */
public final class RestoreFence {
    private volatile boolean applying;
    private volatile boolean unfinished;

    /** Returns whether client writes must be rejected. Does not block. */
    public boolean isClosed() {
        return applying || unfinished;
    }

    /** Returns whether the journal may contain steps that no running restore is executing. */
    public boolean isUnfinished() {
        return unfinished;
    }

    /** Checks the journal of an engine that is about to become the leader, before any client writes. Blocks. */
    public void inspect(EngineAccess engine) {
        try {
            unfinished = RestoreJournal.hasSteps(engine);
        } catch (EngineException e) {
            unfinished = true; // the promotion continues; recovery retries and reports the error
        }
    }

    void setApplying(boolean value) {
        applying = value;
    }

    void setUnfinished(boolean value) {
        unfinished = value;
    }
}
