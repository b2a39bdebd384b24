package io.shareddb.engine.managed;

import io.shareddb.engine.EngineException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Kills an engine that was orphaned when its operator was killed. The process is identified by its data directory,
 * so neither a stale pid file nor a reused pid can affect an unrelated process.
 */
public final class OrphanedProcesses {
    private static final Logger log = LoggerFactory.getLogger(OrphanedProcesses.class);
    private static final Path PROC_DIRECTORY = Path.of("/proc");
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(20);
    private static final int POLL_MILLIS = 10;

    private OrphanedProcesses() {}

    /**
     * Kills every process that uses {@code data}, waits until they have exited, and returns their number.
     *
     * @param usesData tests the directory of a process in {@code /proc}
     */
    public static int kill(Path data, Predicate<Path> usesData) throws InterruptedException {
        int killed = 0;
        if (!Files.isDirectory(PROC_DIRECTORY)) {
            return killed;
        }
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROC_DIRECTORY, "[0-9]*")) {
            for (Path process : processes) {
                if (usesData.test(process)) {
                    long pid = Long.parseLong(process.getFileName().toString());
                    Optional<ProcessHandle> handle = ProcessHandle.of(pid);
                    if (handle.isPresent()) {
                        if (killed == 0) {
                            log.warn("stopping the engine of an earlier operator: pid={} data={}", pid, data);
                        }
                        kill(handle.get());
                        killed++;
                    }
                }
            }
        } catch (IOException e) {
            throw new EngineException("cannot list processes: " + e.getMessage(), e);
        }
        return killed;
    }

    /** Polls for the exit, because {@code onExit} checks a process that is not a child only every 300 ms. */
    private static void kill(ProcessHandle process) throws InterruptedException {
        process.destroyForcibly();
        long deadline = System.nanoTime() + KILL_TIMEOUT.toNanos();
        while (process.isAlive()) {
            if (System.nanoTime() - deadline > 0) {
                throw new EngineException("engine process " + process.pid() + " is still running "
                        + KILL_TIMEOUT.toSeconds() + "s after kill -9");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /** Matches the processes whose command line has exactly this argument. */
    public static Predicate<Path> hasArgument(String argument) {
        return process -> hasArgument(process, argument);
    }

    private static boolean hasArgument(Path process, String argument) {
        try {
            String[] arguments = Files.readString(process.resolve("cmdline"), StandardCharsets.ISO_8859_1)
                    .split("\0", -1);
            byte[] optionBytes = argument.getBytes(StandardCharsets.UTF_8);
            String option = new String(optionBytes, StandardCharsets.ISO_8859_1);
            return !arguments[0].equals("") && Arrays.asList(arguments).contains(option);
        } catch (IOException e) {
            return false; // the process has exited, or belongs to another user
        }
    }
}
