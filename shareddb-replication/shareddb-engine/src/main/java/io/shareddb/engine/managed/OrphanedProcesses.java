package io.shareddb.engine.managed;

import io.shareddb.engine.EngineException;
import io.shareddb.log.io.Folders;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Kills an engine that was orphaned when its operator was killed. The process is identified by its data directory,
 * so neither a stale pid file nor a reused pid can affect an unrelated process. Immutable. Methods block.
 */
public final class OrphanedProcesses {
    private static final Logger log = LoggerFactory.getLogger(OrphanedProcesses.class);
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(20);
    private static final int POLL_MILLIS = 10;

    private final Path data;
    private final Path proc;

    /** Examines the processes that use {@code data}. */
    public OrphanedProcesses(Path data) {
        this(data, Path.of("/proc"));
    }

    OrphanedProcesses(Path data, Path proc) {
        this.data = data;
        this.proc = proc;
    }

    /** Kills {@code processes}, waits until they have exited, and returns their number. */
    public int kill(List<ProcessHandle> processes) throws InterruptedException {
        if (!processes.isEmpty()) {
            log.warn(
                    "stopping the engine of an earlier operator: pid={} data={}",
                    processes.get(0).pid(),
                    data);
        }
        for (ProcessHandle process : processes) {
            kill(process); // A handle includes the start time, so it never signals a successor with the same pid.
        }
        return processes.size();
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

    /**
     * Returns the processes that have exactly these two arguments.
     *
     * @param dataOption names the data directory
     * @param serverOption distinguishes an operator's engine from a tool that reads the same directory
     */
    public List<ProcessHandle> withArguments(String dataOption, String serverOption) {
        return ProcessHandle.allProcesses()
                .filter(process -> arguments(process).containsAll(List.of(dataOption, serverOption)))
                .filter(this::seesSameDirectory)
                .toList();
    }

    private List<String> arguments(ProcessHandle process) {
        if (!Files.isDirectory(proc)) {
            return process.info().arguments().map(Arrays::asList).orElse(List.of());
        }
        return List.of(read(process, "cmdline").split("\0", -1)); // On Linux, the JDK omits long command lines.
    }

    /** Returns false for a process in a container where the same path names another directory. */
    private boolean seesSameDirectory(ProcessHandle process) {
        Path parent = data.toAbsolutePath().resolveSibling("");
        Path seen = proc.resolve(process.pid() + "/root" + parent);
        // Another user's root directory can be inaccessible, but its list of mounts is public.
        return Files.exists(seen)
                ? isSameFile(seen, parent)
                : read(process, "mountinfo").equals(read(ProcessHandle.current(), "mountinfo"));
    }

    /** Returns the processes of {@code program} whose working directory is the data directory. */
    public List<ProcessHandle> workingInData(String program) {
        Stream<ProcessHandle> processes = ProcessHandle.allProcesses();
        if (Files.isDirectory(proc)) {
            return processes
                    .filter(process -> read(process, "comm").equals(program + "\n"))
                    .filter(process -> isSameFile(proc.resolve(process.pid() + "/cwd"), data))
                    .toList();
        }
        String lsof = Platform.current().find("lsof").stream()
                .findFirst()
                .map(Path::toString)
                .orElse("lsof");
        String[] command = {lsof, "-w", "-Fpf", "-a", "-c/^" + program + "$/", "-dcwd", "-f", "--", data.toString()};
        String found = "\n" + EngineFiles.call("cannot list processes", () -> ChildProcess.readOutput(command));
        return processes
                .filter(process -> found.contains("\np" + process.pid() + "\nfcwd"))
                .toList();
    }

    private String read(ProcessHandle process, String file) {
        try {
            return new String(Files.readAllBytes(proc.resolve(process.pid() + "/" + file)), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return ""; // The process has exited, or belongs to another user.
        }
    }

    private static boolean isSameFile(Path first, Path second) {
        try {
            return Files.isSameFile(first, second);
        } catch (IOException e) {
            return false;
        }
    }

    /** Kills the orphaned engine of a data directory, in the way of one family. */
    @FunctionalInterface
    public interface Killer {
        void killOrphans(Path data) throws InterruptedException;
    }

    /** Stops the servers that a killed operator has left in {@code parent}, and deletes everything there. */
    public static void deleteLeftovers(Path parent, Killer killer) throws IOException, InterruptedException {
        if (Files.isDirectory(parent)) {
            try (DirectoryStream<Path> leftovers =
                    Files.newDirectoryStream(parent.toAbsolutePath().normalize())) {
                for (Path leftover : leftovers) {
                    killer.killOrphans(leftover.resolve("data"));
                    Folders.delete(leftover);
                }
            }
        }
    }
}
