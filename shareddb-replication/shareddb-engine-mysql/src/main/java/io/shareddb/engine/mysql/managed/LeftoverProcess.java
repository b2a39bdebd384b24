package io.shareddb.engine.mysql.managed;

import io.shareddb.engine.EngineException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Kills an engine that was orphaned when its operator was killed. The process is identified by the data directory on
 * its command line, so neither a stale pid file nor a reused pid can affect an unrelated process.
 */
public final class LeftoverProcess {
    private static final Logger log = LoggerFactory.getLogger(LeftoverProcess.class);
    private static final Path PROCESSES = Path.of("/proc");
    private static final Duration LIMIT = Duration.ofSeconds(20);

    private LeftoverProcess() {}

    /** Kills every process that uses {@code data}, waits until they have exited, and returns their number. */
    public static int end(Path data) throws InterruptedException {
        int ended = 0;
        if (!Files.isDirectory(PROCESSES)) {
            return ended;
        }
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROCESSES, "[0-9]*")) {
            for (Path process : processes) {
                if (worksOn(process, data)) {
                    long pid = Long.parseLong(process.getFileName().toString());
                    Optional<ProcessHandle> handle = ProcessHandle.of(pid);
                    if (handle.isPresent()) {
                        log.warn("stopping the engine of an earlier operator: pid={} data={}", pid, data);
                        end(handle.get());
                        ended++;
                    }
                }
            }
        } catch (IOException e) {
            throw new EngineException("cannot list processes: " + e.getMessage(), e);
        }
        return ended;
    }

    private static void end(ProcessHandle process) throws InterruptedException {
        process.destroyForcibly();
        try {
            process.onExit().get(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new EngineException(
                    "engine process " + process.pid() + " is still running " + LIMIT.toSeconds() + "s after kill -9",
                    e);
        } catch (ExecutionException | CompletionException e) {
            throw new EngineException("cannot wait for engine process " + process.pid(), e);
        }
    }

    private static boolean worksOn(Path process, Path data) {
        try {
            String[] arguments = Files.readString(process.resolve("cmdline"), StandardCharsets.ISO_8859_1)
                    .split("\0", -1);
            byte[] wanted = EngineOptions.dataOption(data).getBytes(StandardCharsets.UTF_8);
            String option = new String(wanted, StandardCharsets.ISO_8859_1);
            return !arguments[0].equals("") && Arrays.asList(arguments).contains(option);
        } catch (IOException e) {
            return false; // the process has exited, or belongs to another user
        }
    }
}
