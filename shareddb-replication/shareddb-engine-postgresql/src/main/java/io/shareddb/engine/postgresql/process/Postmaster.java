package io.shareddb.engine.postgresql.process;

import io.shareddb.engine.BrokenEngineException;
import io.shareddb.engine.managed.ChildProcess;
import io.shareddb.engine.managed.OrphanedProcesses;
import io.shareddb.engine.postgresql.server.PostgresSessions;
import io.shareddb.engine.postgresql.wal.ControlFile;
import io.shareddb.engine.postgresql.wal.WalParser;
import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running server: the postmaster and its child processes. Thread-safe. Methods may block. */
public final class Postmaster {
    private static final Logger log = LoggerFactory.getLogger(Postmaster.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
    private static final Duration CLEANUP_TIMEOUT = Duration.ofMillis(300);
    private static final int STATUS_LINE = 7;
    private static final Pattern RECOVERING =
            Pattern.compile("startup recovering \\p{XDigit}{8}(\\p{XDigit}{8})(\\p{XDigit}{8})");

    private final ServerHome home;
    private final Path data;
    private final Path socket;
    private final ChildProcess process;

    /** A state of the server that a caller waits for. */
    @FunctionalInterface
    public interface Condition {
        boolean holds() throws IOException;
    }

    /** Starts a server without waiting for it. No process may be using {@code data}. */
    public Postmaster(ServerHome home, Path data, ServerSettings settings) throws IOException {
        this.home = home;
        this.data = data;
        this.socket = home.socket(settings.port());
        Programs.claim(data);
        // The process IDs in stale lock files may belong to other programs by now.
        Files.deleteIfExists(data.resolve("postmaster.pid"));
        Files.deleteIfExists(Path.of(socket + ".lock"));
        List<String> command = home.programs().command("postgres", arguments(home, data, settings));
        this.process = ChildProcess.start(command, home.programs().directory(), ChildProcess.NO_INPUT, home.log());
    }

    static List<String> arguments(ServerHome home, Path data, ServerSettings settings) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("-D", data.toString()));
        arguments.addAll(settings.atLeast(ControlFile.read(data).limits())
                .with("data_directory", data.toString())
                .with("hba_file", home.accessRules().toString())
                .with("unix_socket_directories", home.sockets().toString())
                .arguments());
        return arguments;
    }

    /** Kills the processes that a killed operator or a killed postmaster has left on {@code data}. */
    public static void killOrphans(Path data) throws InterruptedException {
        // The children go first. When they notice the loss of the postmaster, they expose their waiting commits.
        OrphanedProcesses orphans = new OrphanedProcesses(data);
        Supplier<List<ProcessHandle>> postmasters =
                () -> orphans.withArguments("--data_directory=" + data, "--ident_file=/dev/null");
        List<ProcessHandle> children = new ArrayList<>(orphans.workingInData("postgres"));
        children.removeAll(postmasters.get());
        if (orphans.kill(children) + orphans.kill(postmasters.get()) > 0) {
            orphans.kill(orphans.workingInData("postgres")); // The postmaster may have started further children.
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
        return process.whenExited();
    }

    public Path socket() {
        return socket;
    }

    /** Opens a connection of the operator's superuser, which the caller closes. */
    public Connection connect(String database) throws SQLException {
        return PostgresSessions.operatorDataSource(socket, database).getConnection();
    }

    /** Returns whether the server accepts connections, according to {@code postmaster.pid}. */
    public boolean isReady() {
        try {
            List<String> lines = Files.readAllLines(data.resolve("postmaster.pid"), StandardCharsets.ISO_8859_1);
            return lines.size() > STATUS_LINE && lines.get(STATUS_LINE).startsWith("ready");
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Waits for as long as the server runs. There is no timeout, because the duration of a recovery has no bound.
     *
     * @throws BrokenEngineException if the server exits first
     */
    public void await(Condition condition) throws IOException {
        while (!condition.holds()) {
            if (process.awaitExit(POLL_INTERVAL)) {
                throw new BrokenEngineException("the engine stopped with " + process.describeExit());
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException("interrupted while waiting for the engine");
            }
        }
    }

    /** Returns the start of the WAL segment that the server is replaying, if its process title shows one. */
    public OptionalLong recoveringLsn() {
        return ProcessHandle.of(pid()).stream()
                .flatMap(ProcessHandle::children)
                .map(child -> RECOVERING.matcher(title(child)))
                .filter(Matcher::find)
                .mapToLong(match -> (Long.parseLong(match.group(1), 16) << 32)
                        + Long.parseLong(match.group(2), 16) * WalParser.SEGMENT_BYTES)
                .findAny();
    }

    private static String title(ProcessHandle child) {
        try {
            return Files.readString(Path.of("/proc/" + child.pid() + "/cmdline"), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return ""; // The process has exited, or the system has no /proc.
        }
    }

    /** Asks a standby to become a primary. Unlike {@code pg_promote}, this works before it accepts connections. */
    public void requestPromotion() throws IOException {
        home.programs().run("pg_ctl", List.of("promote", "--no-wait", "--pgdata=" + data), "");
    }

    /** Performs a fast shutdown, however long its checkpoint takes. Returns whether it was clean. */
    public boolean stop() {
        return stop(ChildProcess.UNLIMITED);
    }

    /** Performs a fast shutdown, and kills the server if it exceeds {@code grace}. Returns whether it was clean. */
    public boolean stop(Duration grace) {
        try {
            if (isAlive()) {
                home.programs().run("pg_ctl", List.of("kill", "INT", String.valueOf(pid())), "");
            }
            return process.awaitStop(grace, this::kill);
        } catch (IOException e) {
            log.warn("cannot ask the engine to stop; killing it: {}", FailureText.of(e));
            kill();
            return false;
        }
    }

    /**
     * Kills the server and waits for its end. The children are killed first, so that none exposes a waiting commit. The
     * postmaster then releases its shared memory and exits by itself.
     */
    public void kill() {
        if (!isAlive()) {
            return;
        }
        process.killDescendants();
        if (!process.awaitExit(CLEANUP_TIMEOUT)) {
            process.killDescendants();
            process.kill();
        }
    }
}
