package io.shareddb.engine.backup;

import java.io.IOException;

/** Thrown if a dump is corrupt, incomplete or invalid. A retry with the same file cannot succeed. */
public final class DumpException extends IOException {
    private static final long serialVersionUID = 1;

    public DumpException(String message) {
        super(message);
    }

    public DumpException(String message, Throwable cause) {
        super(message, cause);
    }
}
