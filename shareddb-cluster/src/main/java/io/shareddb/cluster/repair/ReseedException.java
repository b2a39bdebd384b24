package io.shareddb.cluster.repair;

import org.jspecify.annotations.Nullable;

/** An engine's content was not replaced; the message says at which donor and why. */
public final class ReseedException extends RuntimeException {
    public ReseedException(String message) {
        super(message);
    }

    public ReseedException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Returns {@code failure} if a log entry needs its stack trace. A donor that is missing or fails is normal. */
    public static @Nullable Throwable unlessExpected(@Nullable Throwable failure) {
        return failure instanceof ReseedException ? null : failure;
    }
}
