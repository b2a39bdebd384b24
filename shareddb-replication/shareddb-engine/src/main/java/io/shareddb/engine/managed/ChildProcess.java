package io.shareddb.engine.managed;

import io.shareddb.log.io.BlockingCalls;
import io.shareddb.log.io.DaemonThreads;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An engine or one of its helper programs, run by the operator. The process inherits only an allowed part of the
 * environment, and its log is rotated while it runs. Thread-safe. Methods may block.
 */
public final class ChildProcess {
    /** The input of a program that reads none. */
    public static final Path NO_INPUT = Path.of("/dev/null");

    /** The grace period of a stop that must be clean, and whose duration depends on the size of the data. */
    public static final Duration UNLIMITED = Duration.ofDays(365);

    private static final Logger log = LoggerFactory.getLogger(ChildProcess.class);
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration ROTATION_INTERVAL = Duration.ofSeconds(1);
    private static final int COMMAND_TIMEOUT_SECONDS = 60;
    private static final int MAX_OUTPUT_BYTES = 8 << 10;

    /**
     * Any other variable may hold a secret, or change an engine's settings on one node only. {@code NSS_WRAPPER_PASSWD}
     * gives the user of a container the name that {@code initdb} requires.
     */
    private static final Pattern INHERITED =
            Pattern.compile("PATH|TZ|TMPDIR|GLIBC_TUNABLES|(LD|DYLD|MALLOC|NSS_WRAPPER)_.*");

    /** Keeps a terminal's Ctrl-C away from the engine, which must run until its operator has handed over. */
    private static final Path SETSID = Path.of("/usr/bin/setsid");

    private final Process process;
    private final Path logFile;

    private ChildProcess(Process process, Path logFile) {
        this.process = process;
        this.logFile = logFile;
    }

    /** Starts a program in {@code directory} without waiting for it, and appends its output to {@code logFile}. */
    public static ChildProcess start(List<String> command, Path directory, Path input, Path logFile)
            throws IOException {
        EngineLog.rotate(logFile);
        Process process = detached(command, directory)
                .redirectInput(input.toFile())
                .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile.toFile()))
                .start();
        ChildProcess child = new ChildProcess(process, logFile);
        DaemonThreads.start("engine-log", child::rotateLogUntilExit);
        return child;
    }

    /**
     * Runs a program to its end, and returns the start of its output.
     *
     * @param input a short text for the standard input
     * @throws IOException if the program fails; the message contains {@code name} and the output
     */
    public static String run(String name, List<String> command, Path directory, String input) throws IOException {
        Process process = detached(command, directory).start();
        try {
            String output = exchange(process, input);
            if (process.waitFor() != 0) {
                throw new IOException(name + " exited with " + process.exitValue() + ": " + output);
            }
            return output;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while " + name + " was running");
        } finally {
            process.destroyForcibly();
        }
    }

    /** Returns whether each program gets its own session, where signals to the operator's process group miss it. */
    public static boolean canDetach() {
        return Files.isExecutable(SETSID);
    }

    /** Runs a short command, and returns the start of its output even if it fails. */
    public static String readOutput(String... command) throws IOException {
        Process process = prepare(List.of(command)).start();
        CompletableFuture.delayedExecutor(COMMAND_TIMEOUT_SECONDS, TimeUnit.SECONDS, Thread::startVirtualThread)
                .execute(process::destroyForcibly);
        return exchange(process, "");
    }

    private static ProcessBuilder prepare(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command.toArray(String[]::new)).redirectErrorStream(true);
        builder.environment().keySet().removeIf(INHERITED.asMatchPredicate().negate());
        builder.environment().put("LC_ALL", "C"); // Without a locale, PostgreSQL refuses to start on macOS.
        return builder;
    }

    private static ProcessBuilder detached(List<String> command, Path directory) throws IOException {
        // Otherwise the failure would become an exit code of setsid, which callers attribute to the engine's data.
        Path program = Path.of(command.get(0));
        if (program.isAbsolute() && !Files.isExecutable(program)) {
            throw new IOException(program + " is not an executable file");
        }
        ProcessBuilder builder = prepare(command).directory(directory.toFile());
        if (canDetach()) {
            builder.command().add(0, SETSID.toString());
        }
        return builder;
    }

    private static String exchange(Process process, String input) throws IOException {
        try (InputStream out = process.getInputStream()) {
            try (OutputStream in = process.getOutputStream()) {
                in.write(input.getBytes(StandardCharsets.UTF_8));
            }
            String output = new String(out.readNBytes(MAX_OUTPUT_BYTES), StandardCharsets.UTF_8).strip();
            out.transferTo(OutputStream.nullOutputStream());
            return output;
        }
    }

    private void rotateLogUntilExit() {
        while (!awaitExit(ROTATION_INTERVAL) && !Thread.currentThread().isInterrupted()) {
            EngineLog.rotate(logFile);
        }
    }

    /** Makes the kernel kill a process and its later children first when the memory runs out. */
    public static void makeExpendable(long pid) {
        try {
            Files.writeString(Path.of("/proc/" + pid + "/oom_score_adj"), "1000");
        } catch (IOException e) {
            log.debug("cannot raise the OOM score: pid={}", pid, e); // Only Linux has that file.
        }
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Returns a stage that completes with the exit code. */
    public CompletionStage<Integer> whenExited() {
        return BlockingCalls.whenExited(process);
    }

    /** Returns the exit code of a process that has exited. */
    public int exitCode() {
        return process.exitValue();
    }

    /** Returns the exit code and the end of the log, for an error message about a process that has exited. */
    public String describeExit() {
        return "exit code " + exitCode() + "; " + EngineLog.tail(logFile);
    }

    /** Waits for the exit, and returns whether the process has exited. An interrupt ends the wait and stays set. */
    public boolean awaitExit(Duration timeout) {
        try {
            return waitFor(timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return !isAlive();
        }
    }

    /** Waits like {@link #awaitExit}, but throws on an interrupt. */
    public boolean waitFor(Duration timeout) throws InterruptedException {
        return process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Sends SIGTERM, and kills the process if it exceeds {@code grace}. Returns whether the exit was clean. */
    public boolean stop(Duration grace) {
        process.destroy();
        return awaitStop(grace, this::kill);
    }

    /** Waits for a requested stop, and runs {@code kill} after {@code grace}. Returns whether the exit was clean. */
    public boolean awaitStop(Duration grace, Runnable kill) {
        if (awaitExit(grace)) {
            return exitCode() == 0;
        }
        log.warn("the engine did not stop in time; killing it: pid={} graceMillis={}", pid(), grace.toMillis());
        kill.run();
        return false;
    }

    /** Kills the process and waits for its end. Idempotent. */
    public void kill() {
        process.destroyForcibly();
        awaitExit(KILL_TIMEOUT);
    }

    /** Kills the processes that this one has started, without waiting. */
    public void killDescendants() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
    }
}
