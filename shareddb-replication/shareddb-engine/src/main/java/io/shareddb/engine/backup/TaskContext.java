package io.shareddb.engine.backup;

import java.io.IOException;
import java.nio.file.Path;

/**
 * The context of a long-running task.
 *
 * @param directory the directory for temporary files
 * @param listener receives progress reports, at least one per megabyte
 */
public record TaskContext(Path directory, Listener listener) {
    /** Receives progress reports on any thread, and can cancel the task by throwing an exception. */
    @FunctionalInterface
    public interface Listener {
        void onProgress(String phase) throws IOException;
    }

    /** Reports the current phase of the task. */
    public void report(String phase) throws IOException {
        listener.onProgress(phase);
    }
}
