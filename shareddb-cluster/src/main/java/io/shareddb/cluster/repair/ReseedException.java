package io.shareddb.cluster.repair;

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
     * Returns {@code failure} if its stack trace should be logged, and null otherwise. A missing or failing donor is
     * expected and needs no stack trace.
     */
    public static @Nullable Throwable unlessExpected(@Nullable Throwable failure) {
        return failure instanceof ReseedException ? null : failure;
    }
}
