package io.shareddb.engine.managed;

import io.shareddb.engine.BrokenEngineException;
import io.shareddb.engine.EngineException;
import io.shareddb.log.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Records the configured options of the engine's last successful start. A start that fails with different options does
 * not indicate damaged data, and must not lead to a reseed, which deletes the data. Not thread-safe.
 */
public final class LastGoodOptions {
    private final Path file;
    private final String current;

    public LastGoodOptions(Path directory, int memoryMegabytes, List<String> options) {
        this.file = directory.resolve("engine.options");
        this.current = (memoryMegabytes + "MiB " + String.join(" ", options)).strip();
    }

    /** Records that the engine has started with the current options. */
    public void record() throws IOException {
        if (!isRecorded()) {
            DurableFiles.write(file, current + "\n");
        }
    }

    /** Returns {@code failure} if the options are unchanged, or else an exception that blames the new options. */
    public EngineException explain(BrokenEngineException failure) {
        return isRecorded()
                ? failure
                : new EngineException("the engine has never started with the current ENGINE_OPTIONS and ENGINE_MEMORY."
                        + " Correct them, or run shareddb node reseed if the data is damaged. The cause: "
                        + failure.getMessage());
    }

    private boolean isRecorded() {
        try {
            return Files.readString(file).strip().equals(current);
        } catch (IOException e) {
            return false;
        }
    }
}
