package io.shareddb.api.admin.backup.archive;

import io.shareddb.log.io.FailureText;

/** Thrown if a rebuild cannot reach the requested state. The message names the cause and the remedy. */
public final class RebuildException extends RuntimeException {
    private static final long serialVersionUID = 1;

    RebuildException(String message) {
        super("cannot rebuild: " + message);
    }

    RebuildException(Exception cause) {
        super("cannot rebuild: " + FailureText.of(cause), cause);
    }
}
