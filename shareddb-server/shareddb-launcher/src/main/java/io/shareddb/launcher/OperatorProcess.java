package io.shareddb.launcher;

import io.shareddb.launcher.ClusterPlan.NodePlan;
import io.shareddb.log.io.DurableFiles;
import io.shareddb.node.config.Setting;
import io.shareddb.node.layout.PidFile;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs one operator as a child process, which can be restarted under the same name and is stopped together with its
 * engine. Thread-safe.
 *
 * <p>The child ignores the terminal's interrupt signal, which reaches all processes at once, so that {@code up} can
 * stop the nodes in order. The child's standard input is a pipe that closes when {@code up} exits for any reason. The
 * child then stops by itself.
 */
final class OperatorProcess {
    private static final int MAX_ERROR_BYTES = 16 << 10;

    private final NodePlan node;
    private final Map<Setting, String> settings;
    private final Distribution distribution;
    private final ClassCache classes;

    private volatile long outputStart;
    private @Nullable Process process; // Guarded by this.

    OperatorProcess(NodePlan node, Map<Setting, String> settings, Distribution distribution, ClassCache classes) {
        this.node = node;
        this.settings = Map.copyOf(settings);
        this.distribution = distribution;
        this.classes = classes;
    }

    NodePlan node() {
        return node;
    }

    /**
     * Starts the operator.
     *
     * @return a future that completes with the exit code when the process exits
     */
    synchronized CompletableFuture<Integer> start() throws IOException {
        DurableFiles.createDirectories(node.layout().directory());
        List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", "trap '' INT HUP; exec \"$@\"", "sh"));
        List<String> flags = new ArrayList<>(classes.operatorFlags(node));
        flags.add("-XX:ErrorFile=" + node.layout().directory().resolve("operator.crash.%p.log"));
        command.addAll(distribution.operatorCommand(flags, List.of("server", ServerCommand.STOP_WITH_STANDARD_INPUT)));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        node.layout().operatorLog().toFile()));
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(variable -> !isInherited(variable));
        settings.forEach((setting, value) -> environment.put(setting.name(), value));
        outputStart = node.layout().operatorLog().toFile().length();
        process = builder.start();
        return process.onExit().thenApply(Process::exitValue);
    }

    /**
     * Returns whether the child inherits an environment variable. Of the settings, it inherits only those for backups,
     * because access keys must not appear on a command line.
     */
    static boolean isInherited(String variable) {
        return Setting.ofVariable(variable)
                .map(setting -> setting.name().startsWith("BACKUP_"))
                .orElse(true);
    }

    synchronized long pid() {
        return process == null ? 0 : process.pid();
    }

    synchronized boolean isAlive() {
        return process != null && process.isAlive();
    }

    /**
     * Requests a graceful stop, kills the operator if it is still running after {@code gracePeriod}, and kills any
     * orphaned engine. Blocks until done.
     */
    void stop(Duration gracePeriod) throws InterruptedException {
        Process running;
        synchronized (this) {
            running = process;
        }
        if (running != null && running.isAlive()) {
            running.destroy();
            if (!running.waitFor(gracePeriod.toMillis(), TimeUnit.MILLISECONDS)) {
                running.destroyForcibly().waitFor();
            }
        }
        killOrphanedEngine();
    }

    /** Kills the process named in {@code engine.pid}, unless another program has reused the pid. */
    private void killOrphanedEngine() {
        OptionalLong pid = PidFile.read(node.layout().enginePid());
        if (pid.isPresent()) {
            ProcessHandle.of(pid.getAsLong()).filter(this::isOwnEngine).ifPresent(engine -> {
                engine.destroyForcibly();
                engine.onExit().join();
            });
        }
    }

    private boolean isOwnEngine(ProcessHandle candidate) {
        return candidate.info().arguments().stream()
                .flatMap(Arrays::stream)
                .anyMatch(argument -> argument.endsWith("=" + node.layout().data()));
    }

    /** Returns the error message with which the operator's output ends, if it does. */
    Optional<String> lastError() {
        try (RandomAccessFile output =
                new RandomAccessFile(node.layout().operatorLog().toFile(), "r")) {
            byte[] end = new byte[(int) Math.max(0, Math.min(output.length() - outputStart, MAX_ERROR_BYTES))];
            output.seek(output.length() - end.length);
            output.readFully(end);
            String text = "\n" + new String(end, StandardCharsets.UTF_8);
            return Optional.of(text.lastIndexOf("\nerror: "))
                    .filter(start -> start >= 0)
                    .map(start -> text.substring(start).strip());
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
