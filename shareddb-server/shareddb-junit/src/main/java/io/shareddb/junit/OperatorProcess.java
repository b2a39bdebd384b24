package io.shareddb.junit;

import io.shareddb.junit.internal.Processes;
import io.shareddb.log.io.BlockingCalls;
import io.shareddb.node.config.Setting;
import io.shareddb.node.layout.NodeLayout;
import io.shareddb.node.layout.PidFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An operator in its own JVM, which is restarted when it exits. Its standard input is a pipe from this JVM, so the
 * operator stops if the test JVM dies. Thread-safe.
 */
final class OperatorProcess implements Operator {
    private static final Logger log = LoggerFactory.getLogger(OperatorProcess.class);
    private static final long RESTART_DELAY_MILLIS = 300;
    private static final long STOP_TIMEOUT_SECONDS = 40;

    /** The exit codes of a graceful stop, SIGKILL and SIGTERM. */
    private static final Set<Integer> NORMAL_EXIT_CODES = Set.of(0, 137, 143);

    /** The exit code for invalid settings, after which a restart is pointless. */
    private static final int USAGE_EXIT_CODE = 2;

    private static final List<String> TEST_JVM_FLAGS = List.of(
            "-XX:TieredStopAtLevel=1", // Halves the CPU time of a short-lived JVM.
            "-Xmx96m", // A small heap reveals unbounded memory use.
            "-XX:MaxDirectMemorySize=128m",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote", // Signed jars verify slowly and cannot be in the CDS archive.
            "-Dio.netty.leakDetection.level=paranoid",
            "-Dio.netty.leakDetection.targetRecords=0",
            "-Dio.netty.leakDetection.trackClose=false");

    private final NodeLayout layout;
    private final Path output;
    private @Nullable ProcessBuilder restartCommand; // guarded by this; null if the operator must stay down
    private @Nullable Process process; // guarded by this
    private String launcherJar = System.getProperty("shareddb.launcher", "not set"); // guarded by this
    private OptionalInt lastExitCode = OptionalInt.empty(); // guarded by this

    /**
     * Creates an operator that is not yet started.
     *
     * @param output the file that receives standard output and standard error
     */
    OperatorProcess(NodeLayout layout, Path output) {
        this.layout = layout;
        this.output = output;
    }

    @Override
    public synchronized void start(Map<String, String> environment) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
        builder.environment().keySet().removeIf(name -> Setting.ofVariable(name).isPresent());
        builder.environment().put(Setting.LOG_FILE.name(), layout.operatorLog().toString());
        builder.environment().putAll(environment);
        lastExitCode = OptionalInt.empty();
        restartCommand = builder;
        launch(builder);
    }

    @Override
    public synchronized void useLauncher(Path jar) {
        launcherJar = jar.toString();
    }

    private List<String> command() {
        Path jar = Path.of(launcherJar).toAbsolutePath().normalize();
        if (!Files.isRegularFile(jar)) {
            throw new IllegalStateException("shareddb.launcher: " + launcherJar
                    + " (expected: a system property that names shareddb-server.jar, for NodeMode.PROCESS)");
        }
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@" + jar.resolveSibling("operator.jvm"),
                "-XX:SharedArchiveFile=" + jar.resolveSibling("shareddb.jsa"), // Ignored if missing or stale.
                "-Xlog:cds=off",
                "-Xlog:cds+dynamic=off",
                "-XX:ErrorFile=" + layout.directory().resolve("operator.crash.%p.log")));
        command.addAll(TEST_JVM_FLAGS);
        command.addAll(List.of("-jar", jar.toString(), "server", "--stop-with-standard-input"));
        return command;
    }

    private void launch(ProcessBuilder builder) throws IOException {
        Process started = builder.start();
        process = started;
        var _ = BlockingCalls.whenExited(started).thenRun(() -> onExit(started));
    }

    @SuppressWarnings("ReferenceEquality") // The question is whether it is still the same object.
    private synchronized void onExit(Process exited) {
        if (restartCommand == null || exited != process) {
            return;
        }
        int code = exited.exitValue();
        lastExitCode = OptionalInt.of(code);
        if (NORMAL_EXIT_CODES.contains(code)) {
            log.info("{}: the operator ended with exit code {}", name(), code);
        } else {
            log.error("{}: the operator ended with exit code {}", name(), code);
        }
        if (code != USAGE_EXIT_CODE) {
            CompletableFuture.delayedExecutor(RESTART_DELAY_MILLIS, TimeUnit.MILLISECONDS, Thread::startVirtualThread)
                    .execute(() -> restart(exited));
        }
    }

    @SuppressWarnings("ReferenceEquality") // The question is whether it is still the same object.
    private synchronized void restart(Process exited) {
        if (restartCommand != null && exited == process) {
            try {
                launch(restartCommand);
            } catch (IOException e) {
                log.error("{}: cannot restart the operator", name(), e);
            }
        }
    }

    @Override
    public synchronized OptionalInt lastExitCode() {
        return lastExitCode;
    }

    @Override
    public void requireNotFailed() {
        if (lastExitCode().orElse(0) == USAGE_EXIT_CODE) {
            throw new AssertionError(
                    name() + " has invalid settings: " + String.join("\n", new LogTail(output).poll()));
        }
    }

    @Override
    public void stop() {
        Process running = disableRestart();
        if (running == null) {
            return;
        }
        boolean stopped = false;
        try {
            running.destroy();
            Processes.resume(running.isAlive() ? running.pid() : 0); // A failed test may have left it suspended.
            stopped = running.waitFor(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        kill(running);
        if (!stopped) {
            throw new AssertionError(name() + " did not stop within " + STOP_TIMEOUT_SECONDS + " s and was killed");
        }
    }

    @Override
    public void kill() {
        Process running = disableRestart();
        if (running != null) {
            kill(running);
        }
    }

    private void kill(Process running) {
        List<ProcessHandle> children = running.descendants().toList();
        BlockingCalls.whenExited(running.destroyForcibly()).join();
        long enginePid = PidFile.read(layout.enginePid()).orElse(0);
        if (Processes.commandLineContains(enginePid, layout.directory())) { // The OS reuses process ids.
            Processes.killTree(enginePid);
        }
        children.forEach(ProcessHandle::destroyForcibly);
    }

    private synchronized @Nullable Process disableRestart() {
        restartCommand = null;
        return process;
    }

    private String name() {
        return String.valueOf(layout.directory().getFileName());
    }
}
