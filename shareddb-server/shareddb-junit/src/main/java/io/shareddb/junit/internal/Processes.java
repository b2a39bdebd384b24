package io.shareddb.junit.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Finds programs and sends signals to processes. Stateless. */
public final class Processes {
    private static final int LIMIT_SECONDS = 30;

    private Processes() {}

    /** Sends SIGKILL, and waits for the process to exit. Does nothing for 0. */
    public static void kill(long pid) {
        signal("KILL", pid);
        Poll.until("process " + pid + " is gone", Duration.ofSeconds(10), () -> !alive(pid));
    }

    /** Sends SIGSEGV, and waits for the process to exit. */
    public static void crash(long pid) {
        if (pid > 0) {
            signal("SEGV", pid);
            Poll.until("process " + pid + " is gone", Duration.ofSeconds(30), () -> !alive(pid));
        }
    }

    /** Sends SIGSTOP. */
    public static void stop(long pid) {
        signal("STOP", pid);
    }

    /** Sends SIGCONT. */
    public static void resume(long pid) {
        signal("CONT", pid);
    }

    /** Sends SIGTERM. */
    public static void terminate(long pid) {
        signal("TERM", pid);
    }

    /** Tells whether the process runs. A zombie does not. */
    public static boolean alive(long pid) {
        return pid > 0 && ProcessHandle.of(pid).map(ProcessHandle::isAlive).orElse(false) && !ended(pid);
    }

    private static boolean ended(long pid) {
        try {
            String state = Files.readString(Path.of("/proc", String.valueOf(pid), "stat"));
            return state.substring(state.lastIndexOf(')')).startsWith(") Z");
        } catch (IOException e) {
            return false; // a system without /proc, or it is gone
        }
    }

    /** Whether {@code directory}, or what is in it, is on the command line of a process. */
    public static boolean mentions(long pid, Path directory) {
        try {
            return Files.readString(Path.of("/proc", String.valueOf(pid), "cmdline"))
                    .contains(directory + "/");
        } catch (IOException e) {
            return false; // a system without /proc, or it is gone
        }
    }

    /**
     * From now on the process cannot write beyond the first {@code bytes} of any file.
     *
     * @return whether that can be done here; it takes no privilege, but the program {@code prlimit}
     */
    public static boolean limitFiles(long pid, long bytes) {
        return succeed("prlimit", "--pid", String.valueOf(pid), "--fsize=" + bytes + ":");
    }

    /** Whether there is such a program, and it ended well and soon. */
    public static boolean succeed(String... command) {
        try {
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS) && process.exitValue() == 0;
        } catch (IOException e) {
            return false; // there is no such program
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static void signal(String name, long pid) {
        if (pid <= 0) {
            return; // there is no such process now; 0 would name the caller's own group
        }
        if (pid == ProcessHandle.current().pid()) {
            throw new IllegalArgumentException("cannot send SIG" + name + " to the JVM of the tests");
        }
        try {
            Process kill = new ProcessBuilder(
                            "/bin/sh", "-c", "kill -" + name + " " + pid) // minimal systems lack /bin/kill
                    .redirectErrorStream(true)
                    .start();
            kill.waitFor(5, TimeUnit.SECONDS);
        } catch (IOException e) {
            throw new AssertionError("kill -" + name + " " + pid, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }
}
