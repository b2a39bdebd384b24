package io.shareddb.engine.postgresql.managed;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.managed.ChildProcess;
import io.shareddb.engine.postgresql.replication.WalCapture;
import io.shareddb.engine.postgresql.server.Sql;
import io.shareddb.engine.postgresql.wal.WalPosition;
import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Slows the transactions that write WAL faster than the cluster replicates it. A commit waits until a quorum has all
 * earlier WAL, so an unchecked bulk load would make every other client wait for its whole backlog.
 *
 * <p>PostgreSQL has no limit for a session's rate of WAL, and a statement such as {@code CREATE INDEX} needs no input
 * that the proxy could hold back. The throttle therefore suspends the busiest writing processes with {@code SIGSTOP}
 * until the backlog has shrunk. Each pause is short, because a suspended process may hold a lock that others need.
 * Runs on its own thread for one leadership.
 */
final class WalThrottle implements Runnable {
    private static final Logger log = LoggerFactory.getLogger(WalThrottle.class);
    private static final Duration MAX_PAUSE = Duration.ofMillis(150);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
    private static final Duration QUIET_PERIOD = Duration.ofSeconds(2);

    /** The share of a process's CPU time that is remembered from one pause to the next. */
    private static final double DECAY = 0.8;

    /** Short transactions limit themselves, because each of their commits waits for the quorum. */
    private static final String LONG_WRITERS = """
            SELECT pid FROM pg_stat_activity
            WHERE xact_start < clock_timestamp() - interval '100 ms' AND wait_event IS DISTINCT FROM 'SyncRep'
                AND (backend_xid IS NOT NULL OR pid IN (SELECT pid FROM pg_stat_progress_vacuum
                    UNION ALL SELECT pid FROM pg_stat_progress_create_index))""";

    /** Java cannot send these signals. The shell also resumes the processes if the operator dies. */
    private static final List<String> SIGNALLER = List.of(
            "/bin/sh",
            "-c",
            "while read -r signal pids; do kill -s $signal $pids; last=$pids; done; kill -s CONT $last");

    private final RunningServer server;
    private final WalCapture capture;
    private final Path directory;
    private Map<Long, Usage> usage = Map.of();

    /** The total CPU time of a process, and the decaying sum of its recent increases, in milliseconds. */
    private record Usage(long totalMillis, double recentMillis) {}

    WalThrottle(RunningServer server, WalCapture capture, Path directory) {
        this.server = server;
        this.capture = capture;
        this.directory = directory;
    }

    @Override
    public void run() {
        try {
            while (capture.awaitBacklog()) {
                try (Writer signals = ChildProcess.startReader(SIGNALLER, directory)) {
                    throttle(signals);
                } catch (IOException | EngineException e) {
                    log.debug("cannot slow the writers of WAL: {}", FailureText.of(e));
                    Thread.sleep(QUIET_PERIOD.toMillis());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Keeps the backlog small, until it has stayed small by itself for a while. */
    private void throttle(Writer signals) throws IOException, InterruptedException {
        usage = Map.of();
        for (long busyNanos = System.nanoTime(); System.nanoTime() - busyNanos < QUIET_PERIOD.toNanos(); ) {
            long flushed = WalPosition.parseLsn(server.value("SELECT pg_current_wal_flush_lsn()::text"));
            if (flushed - capture.acknowledgedLsn() > WalCapture.MAX_BACKLOG_BYTES) {
                busyNanos = System.nanoTime();
                pause(busiestWriters(), flushed - WalCapture.MAX_BACKLOG_BYTES / 2, signals);
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
    }

    /** Returns the long writers that have recently used at least half as much CPU time as the busiest one. */
    private List<Long> busiestWriters() {
        Map<Long, Usage> current = new HashMap<>();
        for (String text : server.call(connection -> Sql.column(connection, LONG_WRITERS))) {
            long pid = Long.parseLong(text);
            long total = ProcessHandle.of(pid)
                    .flatMap(process -> process.info().totalCpuDuration())
                    .orElse(Duration.ZERO)
                    .toMillis();
            Usage before = usage.getOrDefault(pid, new Usage(total, 0));
            current.put(pid, new Usage(total, DECAY * before.recentMillis() + total - before.totalMillis()));
        }
        usage = current;
        double most =
                current.values().stream().mapToDouble(Usage::recentMillis).max().orElse(0);
        return current.entrySet().stream()
                .filter(entry -> most > 0 && entry.getValue().recentMillis() >= most / 2)
                .map(Map.Entry::getKey)
                .toList();
    }

    private void pause(List<Long> pids, long untilLsn, Writer signals) throws IOException, InterruptedException {
        if (pids.isEmpty()) {
            return;
        }
        String list = pids.stream().map(String::valueOf).collect(Collectors.joining(" "));
        signals.append("STOP " + list + "\n").flush();
        long startNanos = System.nanoTime();
        while (capture.acknowledgedLsn() < untilLsn && System.nanoTime() - startNanos < MAX_PAUSE.toNanos()) {
            Thread.sleep(2);
        }
        signals.append("CONT " + list + "\n").flush();
    }
}
