package io.shareddb.log.bench;

import io.shareddb.log.LogEntry;
import io.shareddb.log.LogListener;
import io.shareddb.log.LogTimings;
import io.shareddb.log.NodeId;
import io.shareddb.log.Position;
import io.shareddb.log.raft.LogSettings;
import io.shareddb.log.raft.RaftReplicatedLog;
import io.shareddb.log.tls.NodeTls;
import io.shareddb.log.transport.NettyLogTransport;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/**
 * Runs one of the three processes of the log benchmark. Process 1 becomes the leader, measures, prints the results and
 * exits. The other processes run until they are killed.
 */
public final class LogBenchmark implements LogListener {
    private static final int NODES = 3;
    private static final byte[] SECRET = "known to all nodes".getBytes(StandardCharsets.UTF_8);
    private static final int[] OUTSTANDING = {1, 16, 64};

    /** Entries of this size model the chunks of a large transaction, and are measured in bytes per second. */
    private static final int LARGE_ENTRY_BYTES = 64 << 10;

    private static final int[] OUTSTANDING_LARGE = {1, 4, 16};

    /** The timeout is long so that other load on the machine does not cause an election. */
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(10);

    private final NodeId self;
    private final CompletableFuture<Long> leaderTerm = new CompletableFuture<>();

    private LogBenchmark(NodeId self) {
        this.self = self;
    }

    /**
     * Runs one process. The arguments are {@code <number 1 to 3> <directory> <first port> <seconds> <entry bytes> <tls
     * or plain>}.
     */
    public static void main(String[] arguments) throws Exception {
        int number = Integer.parseInt(arguments[0]);
        Path directory = Path.of(arguments[1]);
        int port = Integer.parseInt(arguments[2]);
        int seconds = Integer.parseInt(arguments[3]);
        int entryBytes = Integer.parseInt(arguments[4]);
        Files.createDirectories(directory);
        if (number > 1) {
            Thread baselineFollower = new Thread(() -> runBaselineFollower(port + NODES + number, directory));
            baselineFollower.setDaemon(true);
            baselineFollower.start();
        }
        boolean tls = arguments[5].equals("tls");
        LogBenchmark benchmark = new LogBenchmark(id(number));
        RaftReplicatedLog log = benchmark.start(directory, port, tls);
        while (number > 1) {
            if (log.state().ready()) {
                var unused = log.transferLeadership(id(1), Duration.ofSeconds(1));
            }
            TimeUnit.SECONDS.sleep(1);
        }
        benchmark.measure(log, directory, port, seconds, entryBytes);
        log.close();
        System.exit(0);
    }

    private static NodeId id(int number) {
        return new NodeId("n" + number);
    }

    private static InetSocketAddress address(int port, NodeId id) {
        int number = Integer.parseInt(id.value().substring(1));
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port + number);
    }

    private static void runBaselineFollower(int port, Path directory) {
        try {
            QuorumBaseline.runFollower(port, directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private RaftReplicatedLog start(Path directory, int port, boolean tls) throws IOException {
        List<NodeId> voters =
                IntStream.rangeClosed(1, NODES).mapToObj(LogBenchmark::id).toList();
        NettyLogTransport transport = new NettyLogTransport(new NettyLogTransport.Settings(
                "bench",
                self,
                address(port, self),
                peer -> Optional.of(address(port, peer)),
                tls ? Optional.of(NodeTls.ofSecret(self.value(), SECRET, Optional.empty())) : Optional.empty()));
        LogSettings settings =
                LogSettings.of("bench", self, voters).withTimeouts(Duration.ofMillis(200), LEADER_TIMEOUT);
        RaftReplicatedLog opened = RaftReplicatedLog.open(settings, directory.resolve("log"), transport);
        opened.start(this);
        return opened;
    }

    private void measure(RaftReplicatedLog leader, Path directory, int port, int seconds, int entryBytes)
            throws Exception {
        long term = leaderTerm.get(60, TimeUnit.SECONDS);
        LoadGenerator.Operation append = onComplete -> {
            var unused = leader.append(term, ByteBuffer.allocate(entryBytes)).whenComplete((position, failure) -> {
                if (failure != null) {
                    failure.printStackTrace(); // Leadership was lost because the machine is overloaded.
                    Runtime.getRuntime().halt(1);
                }
                onComplete.run();
            });
        };
        if (entryBytes >= LARGE_ENTRY_BYTES) {
            measureLarge(append, seconds, entryBytes);
            return;
        }
        PrintStream out = System.out;
        for (int outstanding : OUTSTANDING) {
            LoadGenerator.run(outstanding, Math.max(2, seconds), append);
        }
        List<Integer> baselinePorts = List.of(port + NODES + 2, port + NODES + 3);
        QuorumBaseline.runLeader(baselinePorts, directory, 16, entryBytes, 2);
        out.printf(
                Locale.ROOT,
                "%-34s %10s %9s %9s %9s   stages of the log, p50 in us: queue, write, sync, quorum%n",
                "",
                "per second",
                "p50 ms",
                "p99 ms",
                "max ms");
        for (int outstanding : OUTSTANDING) {
            LoadGenerator.Result baseline =
                    QuorumBaseline.runLeader(baselinePorts, directory, outstanding, entryBytes, seconds);
            print(out, "bare quorum, " + outstanding + " outstanding", baseline, "");
            LogTimings timings = leader.timings();
            List<Supplier<Histogram>> stages = List.of(timings::queue, timings::write, timings::sync, timings::quorum);
            List<Histogram> before = stages.stream().map(Supplier::get).toList();
            long cpu = cpuNanos();
            LoadGenerator.Result result = LoadGenerator.run(outstanding, seconds, append);
            cpu = cpuNanos() - cpu;
            StringBuilder text = new StringBuilder();
            for (int i = 0; i < stages.size(); i++) {
                Histogram during = stages.get(i).get();
                during.subtract(before.get(i));
                text.append(i == 0 ? "" : ", ").append(during.getValueAtPercentile(50));
            }
            print(out, "log, " + outstanding + " outstanding", result, text.toString());
            out.printf(
                    Locale.ROOT,
                    "%-34s %10.0f%n",
                    "  leader's CPU per entry, us",
                    cpu / 1e3 / result.latency().getTotalCount());
            out.printf(
                    Locale.ROOT,
                    "%-34s %10.2f %9.2f%n",
                    "  ratio to the bare quorum",
                    result.perSecond() / baseline.perSecond(),
                    (double) result.latency().getValueAtPercentile(50)
                            / baseline.latency().getValueAtPercentile(50));
        }
    }

    private static void measureLarge(LoadGenerator.Operation append, int seconds, int entryBytes)
            throws InterruptedException {
        LoadGenerator.run(OUTSTANDING_LARGE[1], seconds, append);
        System.out.printf(
                Locale.ROOT, "%-34s %9s %9s %9s %22s%n", "", "MB/s", "p50 ms", "max ms", "leader's CPU, ms per MB");
        for (int outstanding : OUTSTANDING_LARGE) {
            long cpu = cpuNanos();
            LoadGenerator.Result result = LoadGenerator.run(outstanding, seconds, append);
            double megabytes = result.latency().getTotalCount() * entryBytes / 1e6;
            System.out.printf(
                    Locale.ROOT,
                    "%-34s %9.0f %9.1f %9.1f %22.2f%n",
                    "log, " + outstanding + " outstanding",
                    result.perSecond() * entryBytes / 1e6,
                    result.latency().getValueAtPercentile(50) / 1e3,
                    result.latency().getMaxValue() / 1e3,
                    (cpuNanos() - cpu) / 1e6 / megabytes);
        }
    }

    private static long cpuNanos() {
        return ((com.sun.management.OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
                .getProcessCpuTime();
    }

    private static void print(PrintStream out, String name, LoadGenerator.Result result, String stages) {
        Histogram latency = result.latency();
        out.printf(
                Locale.ROOT,
                "%-34s %10.0f %9.3f %9.3f %9.3f   %s%n",
                name,
                result.perSecond(),
                latency.getValueAtPercentile(50) / 1e3,
                latency.getValueAtPercentile(99) / 1e3,
                latency.getMaxValue() / 1e3,
                stages);
    }

    @Override
    public void onCommitted(LogEntry entry) {
        // Only the log is measured.
    }

    @Override
    public ByteBuffer takeSnapshot() {
        return ByteBuffer.allocate(0);
    }

    @Override
    public void onSnapshot(Position position, ByteBuffer snapshot, long firstIndex) {
        // The benchmark has no state to restore.
    }

    @Override
    public void onLeader(long term) {
        if (self.equals(id(1))) {
            leaderTerm.complete(term);
        }
    }

    @Override
    public void onNotLeader(long term) {
        // The next append fails and aborts the benchmark.
    }

    @Override
    public void onLeaderChanged(Optional<NodeId> leader, long term) {
        // The benchmark does not track the leader.
    }

    @Override
    public void onReseedRequired(long firstAvailable) {
        throw new IllegalStateException("the benchmark never compacts its log");
    }

    @Override
    public void onFatal(Throwable cause) {
        cause.printStackTrace();
    }
}
