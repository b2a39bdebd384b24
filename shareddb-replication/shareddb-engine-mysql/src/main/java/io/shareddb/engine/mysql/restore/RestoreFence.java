package io.shareddb.engine.mysql.restore;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.flavor.EngineAccess;

/**
 * Tells the leader's proxy when to refuse clients' writes: while the definitions are between two states. Thread-safe.
 */
public final class RestoreFence {
    private volatile boolean applying;
    private volatile boolean unfinished;

    /** Does not block. */
    public boolean isClosed() {
        return applying || unfinished;
    }

    /** Whether the journal may have steps that nobody executes. */
    public boolean isUnfinished() {
        return unfinished;
    }

    /** Looks at the journal of an engine that is about to lead, before any client writes; blocks. */
    public void inspect(EngineAccess engine) {
        try {
            unfinished = RestoreJournal.hasSteps(engine);
        } catch (EngineException e) {
            unfinished = true; // the node still leads; recovery looks again, and reports what is wrong
        }
    }

    void applying(boolean now) {
        applying = now;
    }

    void unfinished(boolean now) {
        unfinished = now;
    }
}
