package io.shareddb.launcher;

import io.shareddb.log.io.DaemonThreads;
import java.io.IOException;
import java.io.InputStream;

/** Detects the end of standard input, which a parent process keeps open for as long as it runs. Stateless. */
final class StandardInputWatcher {
    private StandardInputWatcher() {}

    /** Starts a daemon thread that calls {@code onClosed} once when standard input is closed. */
    static void start(Runnable onClosed) {
        DaemonThreads.start("standard-input", () -> {
            drain(System.in);
            onClosed.run();
        });
    }

    private static void drain(InputStream in) {
        byte[] buffer = new byte[64];
        try {
            while (in.read(buffer) >= 0) {
                // Discard any input from the parent.
            }
        } catch (IOException e) {
            // Treat a broken pipe as the end of the input.
        }
    }
}
