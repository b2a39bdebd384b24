package io.shareddb.engine.managed;

import io.shareddb.engine.EngineException;
import io.shareddb.log.io.FailureText;
import java.io.IOException;

/** Converts failures of file operations to {@link EngineException}. */
public final class EngineFiles {
    private EngineFiles() {}

    public interface IoSupplier<T> {
        T run() throws IOException;
    }

    public interface IoRunnable {
        void run() throws IOException;
    }

    /**
     * Runs {@code step}. An I/O failure becomes an {@link EngineException} whose message starts with {@code message}.
     */
    public static void run(String message, IoRunnable step) {
        call(message, () -> {
            step.run();
            return true;
        });
    }

    /** Returns the result of {@code action}, and converts failures like {@link #run}. */
    public static <T> T call(String message, IoSupplier<T> action) {
        try {
            return action.run();
        } catch (IOException e) {
            throw new EngineException(message + ": " + FailureText.of(e), e);
        }
    }
}
