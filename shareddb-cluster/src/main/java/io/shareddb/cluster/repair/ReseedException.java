package io.shareddb.cluster.repair;

import io.shareddb.engine.EngineException;
import org.jspecify.annotations.Nullable;

/** Thrown when a reseed fails. The message names the donor and the cause. */
public final class ReseedException extends RuntimeException {
    public ReseedException(String message) {
        super(message);
    }

    public ReseedException(String message, Throwable cause) {
        super(message, cause);
    }

    /**
     * Returns {@code failure} if its stack trace should be logged, and null otherwise. The failure of a donor or an
     * engine is expected and needs no stack trace.
     */
    public static @Nullable Throwable unlessExpected(@Nullable Throwable failure) {
        return failure instanceof ReseedException || failure instanceof EngineException ? null : failure;
    }
}
