package io.shareddb.engine.snapshot;

import java.io.IOException;

/** Thrown if a snapshot is truncated, damaged or in an unknown format. */
public final class SnapshotFormatException extends IOException {
    public SnapshotFormatException(String message) {
        super(message);
    }

    public SnapshotFormatException(String message, Throwable cause) {
        super(message, cause);
    }
}
