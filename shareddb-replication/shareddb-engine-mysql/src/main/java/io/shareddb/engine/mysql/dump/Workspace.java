package io.shareddb.engine.mysql.dump;

import java.io.IOException;
import java.nio.file.Path;

/**
 * What long work needs around it.
 *
 * @param directory for temporary files
 * @param listener hears of progress at least once per megabyte
 */
public record Workspace(Path directory, Listener listener) {
    /** Hears of progress, on any thread, and ends the work by throwing. */
    @FunctionalInterface
    public interface Listener {
        void at(String phase) throws IOException;
    }

    /** Tells what the work is at. */
    public void report(String phase) throws IOException {
        listener.at(phase);
    }

    /** An empty buffer; the caller closes it. */
    public Spool spool() {
        return new Spool(directory);
    }
}
