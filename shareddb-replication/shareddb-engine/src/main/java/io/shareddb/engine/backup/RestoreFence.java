package io.shareddb.engine.backup;

import java.util.List;

/** Makes the leader's proxy reject client writes while a restore has changed the schema only partially. Thread-safe. */
public final class RestoreFence {
    private volatile boolean applying;
    private volatile boolean unfinished;
    private volatile List<String> selection = List.of();

    /** Returns whether client writes must be rejected. Does not block. */
    public boolean isClosed() {
        return applying || unfinished;
    }

    /** Returns whether an interrupted restore may still have to be completed or undone. */
    public boolean isUnfinished() {
        return unfinished;
    }

    /** Returns the databases and tables to which a closed fence applies. An empty list stands for all. */
    public List<String> selection() {
        return unfinished ? List.of() : selection;
    }

    /** Closes the fence like {@link #setApplying}, but only for some databases and tables. */
    public void closeFor(List<String> only) {
        selection = List.copyOf(only);
        applying = true;
    }

    /** Sets whether a running restore needs client writes to be rejected. */
    public void setApplying(boolean value) {
        applying = value;
    }

    /** Sets the result of {@link #isUnfinished}. A new leader must set it before it accepts client writes. */
    public void setUnfinished(boolean value) {
        unfinished = value;
    }
}
