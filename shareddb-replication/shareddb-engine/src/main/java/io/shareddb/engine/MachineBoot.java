package io.shareddb.engine;

import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Identifies the current boot of the machine. Stateless. */
public final class MachineBoot {
    private static final Logger log = LoggerFactory.getLogger(MachineBoot.class);

    /** The kernel generates this id at each boot; see {@code random(4)}. A container sees the id of its host. */
    private static final String BOOT_ID_FILE = "/proc/sys/kernel/random/boot_id";

    private MachineBoot() {}

    /** Returns a value that differs after each boot, also without a boot id. It may then change without a boot too. */
    public static String marker() {
        String id = id();
        return !id.isEmpty()
                ? id
                : ProcessHandle.of(1)
                        .flatMap(init -> init.info().startInstant())
                        .orElseGet(Instant::now)
                        .toString();
    }

    /**
     * Returns the boot id, or an empty string if there is none. The system property {@code shareddb.bootIdFile}
     * overrides the file that is read.
     */
    public static String id() {
        try {
            return Files.readString(Path.of(System.getProperty("shareddb.bootIdFile", BOOT_ID_FILE)))
                    .strip();
        } catch (IOException e) {
            log.info("the system has no boot id, so the leader's engine syncs each commit: {}", FailureText.of(e));
            return "";
        }
    }
}
