package io.shareddb.junit.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs programs and sends signals to processes. Stateless. */
public final class Processes {
    private static final int TIMEOUT_SECONDS = 30;

    private Processes() {}

    /** Sends SIGKILL, and waits for the process to exit. Does nothing if {@code pid} is 0. */
    public static void kill(long pid) {
        signal("KILL", pid);
        Poll.until("process " + pid + " has exited", Duration.ofSeconds(10), () -> !isAlive(pid));
    }

    /** Sends SIGKILL to a process and its descendants, and waits for them to exit. None sees another one die. */
    public static void killTree(long pid) {
        suspendTree(pid);
        List<Long> tree = tree(pid);
        signal("KILL", tree);
        Poll.until(
                "processes " + tree + " have exited",
                Duration.ofSeconds(TIMEOUT_SECONDS),
                () -> tree.stream().noneMatch(Processes::isAlive));
    }

    /** Sends SIGSTOP to a process and its descendants. */
    public static void suspendTree(long pid) {
        suspend(pid); // A suspended parent starts no further children.
        signal("STOP", tree(pid));
    }

    /** Sends SIGCONT to a process and its descendants. */
    public static void resumeTree(long pid) {
        signal("CONT", tree(pid));
    }

    private static List<Long> tree(long pid) {
        return ProcessHandle.of(pid).filter(root -> pid > 0).stream()
                .flatMap(root -> Stream.concat(root.descendants(), Stream.of(root)))
                .map(ProcessHandle::pid)
                .toList();
    }

    /** Sends SIGSEGV, and waits for the process to exit. */
    public static void crash(long pid) {
        if (pid > 0) {
            signal("SEGV", pid);
            Poll.until("process " + pid + " has exited", Duration.ofSeconds(30), () -> !isAlive(pid));
        }
    }

    /** Sends SIGSTOP, and waits until all threads have stopped. On a busy machine, they can run on for a while. */
    public static void suspend(long pid) {
        signal("STOP", pid);
        Poll.until("process " + pid + " has stopped", Duration.ofSeconds(30), () -> !hasRunningThread(pid));
    }

    private static boolean hasRunningThread(long pid) {
        try (Stream<Path> threads = Files.list(Path.of("/proc", String.valueOf(pid), "task"))) {
            return threads.anyMatch(thread -> "RSD".indexOf(state(thread)) >= 0);
        } catch (IOException | UncheckedIOException e) { // The process has exited, or the system has no /proc.
            return false;
        }
    }

    /** Sends SIGCONT. */
    public static void resume(long pid) {
        signal("CONT", pid);
    }

    /** Sends SIGTERM. */
    public static void terminate(long pid) {
        signal("TERM", pid);
    }

    /** Returns whether the process is running. A zombie does not count as running. */
    public static boolean isAlive(long pid) {
        return pid > 0
                && ProcessHandle.of(pid).map(ProcessHandle::isAlive).orElse(false)
                && state(Path.of("/proc", String.valueOf(pid))) != 'Z';
    }

    /** Returns the state letter of a process or thread in {@code /proc}, or a question mark if it is unknown. */
    private static char state(Path task) {
        try {
            String stat = Files.readString(task.resolve("stat"));
            return stat.charAt(stat.lastIndexOf(')') + 2);
        } catch (IOException e) {
            return '?';
        }
    }

    /** Returns whether the command line of the process contains a path in {@code directory}. */
    public static boolean commandLineContains(long pid, Path directory) {
        try {
            return Files.readString(Path.of("/proc", String.valueOf(pid), "cmdline"))
                    .contains(directory + "/");
        } catch (IOException e) { // The system has no /proc, or the process has exited.
            return ProcessHandle.of(pid)
                    .flatMap(process -> process.info().commandLine())
                    .orElse("")
                    .contains(directory + "/");
        }
    }

    /** Runs a command, and returns whether the program exists and exits with code 0 within 30 seconds. */
    public static boolean tryRun(String... command) {
        try {
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS) && process.exitValue() == 0;
        } catch (IOException e) {
            return false; // The program does not exist.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static void signal(String name, long pid) {
        if (pid > 0) { // 0 would signal the caller's own process group.
            signal(name, List.of(pid));
        }
    }

    private static void signal(String name, List<Long> pids) {
        if (pids.isEmpty()) {
            return;
        }
        if (pids.contains(ProcessHandle.current().pid())) {
            throw new IllegalArgumentException("cannot send SIG" + name + " to the JVM of the tests");
        }
        String command = "kill -" + name + pids.stream().map(pid -> " " + pid).collect(Collectors.joining());
        try {
            Process kill = new ProcessBuilder("/bin/sh", "-c", command) // Minimal systems lack /bin/kill.
                    .redirectErrorStream(true)
                    .start();
            kill.waitFor(5, TimeUnit.SECONDS);
        } catch (IOException e) {
            throw new AssertionError("cannot run " + command, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted while sending SIG" + name, e);
        }
    }
}
