package io.shareddb.engine;

import org.jspecify.annotations.Nullable;

/**
 * Signals that an engine operation failed. The message describes the operation, the actual result and the expected
 * result.
 */
public class EngineException extends RuntimeException {
    public EngineException(String message) {
        super(message);
    }

    public EngineException(String message, Throwable cause) {
        super(message, cause);
    }

    /**
     * Returns the exception whose stack trace should be logged. An engine crash or shutdown is expected, so its message
     * is sufficient.
     *
     * @return null if {@code failure} is an engine failure, and {@code failure} itself otherwise
     */
    public static @Nullable Throwable ifUnexpected(RuntimeException failure) {
        return failure instanceof EngineException ? null : failure;
    }
}
