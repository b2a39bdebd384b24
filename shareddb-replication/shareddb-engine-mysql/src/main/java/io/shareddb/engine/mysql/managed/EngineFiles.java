package io.shareddb.engine.mysql.managed;

import io.shareddb.engine.EngineException;
import io.shareddb.log.io.FailureText;
import java.io.IOException;

/** Converts failures of file operations to {@link EngineException}. */
final class EngineFiles {
    private EngineFiles() {}

    interface Action<T> {
        T run() throws IOException;
    }

    interface Step {
        void run() throws IOException;
    }

    /** Runs {@code step}. An I/O failure becomes an {@link EngineException} whose message starts with {@code tried}. */
    static void run(String tried, Step step) {
        checked(tried, () -> {
            step.run();
            return true;
        });
    }

    /** Returns the result of {@code action}, and converts failures like {@link #run}. */
    static <T> T checked(String tried, Action<T> action) {
        try {
            return action.run();
        } catch (IOException e) {
            throw new EngineException(tried + ": " + reason(e), e);
        }
    }

    static String reason(IOException e) {
        return FailureText.of(e);
    }
}
