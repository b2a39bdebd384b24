package io.shareddb.engine.spi;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** An optional feature of an engine family. The API lists the supported ones, and the web UI hides the others. */
public enum Feature {
    /** The query console and the data browser. */
    SQL,
    /** Backups, point-in-time recovery and branches. */
    BACKUPS,
    /** Restores of a single database or table. */
    PARTIAL_RESTORE,
    /** Uploads of SQL dumps from other servers. */
    DUMP_IMPORT,
    /** The history of transactions and rows. */
    HISTORY,
    UNDO,
    CHANGE_STREAM,
    SELF_CHECK,
    /** The latency of commits, which a node can measure only if they wait for its log. */
    COMMIT_LATENCY;

    /** Returns the name that the API uses, such as {@code self-check}. */
    @JsonValue
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
