package io.shareddb.node.runtime;

import java.io.IOException;

/** The failure of a statement in {@code INIT_SQL_DIR}. The message names the file, the line and the engine's error. */
public final class InitialDataException extends IOException {
    private static final long serialVersionUID = 1;

    InitialDataException(String message, Throwable cause) {
        super(message, cause);
    }
}
