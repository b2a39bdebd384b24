package io.shareddb.engine;

import org.jspecify.annotations.Nullable;

/** An engine did not do what it was asked; the message says what was tried, found and needed. */
public class EngineException extends RuntimeException {
    public EngineException(String message) {
        super(message);
    }

    public EngineException(String message, Throwable cause) {
        super(message, cause);
    }

    /**
     * Returns the exception whose stack trace belongs in the log. An engine that crashes or is stopped is normal, and
     * its message says enough.
     *
     * @return null if {@code failure} is an engine's failure, and {@code failure} itself otherwise
     */
    public static @Nullable Throwable ifUnexpected(RuntimeException failure) {
        return failure instanceof EngineException ? null : failure;
    }
}
