package io.shareddb.log.io;

import java.util.concurrent.CompletionException;

/** Unwraps the failures of asynchronous calls. */
public final class Failures {
    private Failures() {}

    /**
     * Returns the cause of a {@link CompletionException}, in which a stage wraps the failure of an earlier stage.
     * Returns any other failure unchanged.
     */
    public static Throwable unwrap(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }
}
