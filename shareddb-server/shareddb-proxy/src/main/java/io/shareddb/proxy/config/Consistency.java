package io.shareddb.proxy.config;

import java.util.Locale;
import java.util.Optional;

/** The consistency level, which defines how recent a read on a follower must be. */
public enum Consistency {
    /** A read sees whatever the local engine currently contains. */
    EVENTUAL,
    /** A read sees at least everything that the session has written or read before, on any node. */
    SESSION,
    /**
     * A read sees at least everything that any session of this node has written, or has read on the leader. All
     * connections of a pool therefore behave as if they used one server.
     */
    NODE,
    /** A read sees everything that was committed anywhere before it started. */
    STRONG;

    /** Parses a level as written in settings and hints, ignoring case. Returns empty for an unknown name. */
    public static Optional<Consistency> of(String text) {
        for (Consistency consistency : values()) {
            if (consistency.name().equalsIgnoreCase(text.strip())) {
                return Optional.of(consistency);
            }
        }
        return Optional.empty();
    }

    /** Returns the name of this level as written in settings. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
