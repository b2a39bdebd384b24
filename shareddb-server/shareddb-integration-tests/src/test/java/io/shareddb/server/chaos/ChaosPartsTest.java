package io.shareddb.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.testing.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests the components of the chaos harness, including its ability to detect violations. */
class ChaosPartsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir
    private Path directory;

    @Test
    void sameSeedMeansSameFaults() {
        List<FaultKind> kinds = List.of(FaultKind.values());
        assertThat(faults(new FaultSchedule(7, kinds))).isEqualTo(faults(new FaultSchedule(7, kinds)));
        assertThat(faults(new FaultSchedule(7, kinds))).isNotEqualTo(faults(new FaultSchedule(8, kinds)));
    }

    private static List<Fault> faults(FaultSchedule schedule) {
        return Stream.generate(schedule::next).limit(100).toList();
    }

    @Test
    void detectsLostDuplicatedAndMisreportedWrites() {
        ReportedOutcomes outcomes = new ReportedOutcomes();
        Stream.of("kept", "lost", "doubled").forEach(outcomes::recordCommit);
        outcomes.recordOutcome("honest", Outcome.ROLLED_BACK);
        outcomes.recordOutcome("dishonest", Outcome.ROLLED_BACK);
        outcomes.recordOutcome("open", Outcome.UNKNOWN);
        assertThat(outcomes.contradictions(List.of("kept", "doubled", "doubled", "dishonest", "open")))
                .containsExactly(
                        "applied twice (1): [doubled]",
                        "acknowledged but lost (1): [lost]",
                        "reported as rolled back but present (1): [dishonest]");
    }

    @Test
    void connectionLossBeforeCommitMeansRollback() {
        SQLException lost = new SQLException("gone", "08S01");
        assertThat(Outcome.of(lost, false)).isEqualTo(Outcome.ROLLED_BACK);
        assertThat(Outcome.of(lost, true)).isEqualTo(Outcome.UNKNOWN);
        assertThat(Outcome.of(new SQLException("deadlock", "40001", 1213), true))
                .isEqualTo(Outcome.ROLLED_BACK);
    }

    @Test
    void outageIsMeasuredFromTheStartOfTheFault() throws IOException {
        try (History history = new History(directory.resolve("history"))) {
            history.begin("insert", 0, "before").committed();
            long end = history.elapsedMillis();
            assertThat(history.longestOutage(end + 100, end + 350)).isEqualTo(Duration.ofMillis(250));
        }
        assertThat(Files.readAllLines(directory.resolve("history")))
                .singleElement()
                .asString()
                .contains("\"what\":\"before\"", "COMMITTED");
    }

    @Test
    void reportOfDamagedDataIsAViolation() throws IOException {
        try (History history = new History(directory.resolve("history"))) {
            history.begin("insert", 0, "row").failed(new SQLException("zero page", "XX002"), true);
            assertThat(history.violations()).hasSize(1);
        }
    }

    @Test
    void haltIsAViolationUnlessAFaultExplainsIt() throws IOException {
        String earlier = "condition=HALTED reason=the applier stopped at seq=3: no record in counters";
        try (History history = new History(directory.resolve("history"));
                Repairs repairs = Repairs.watch(history, new HashSet<>(Set.of(earlier)))) {
            repairs.recordFault(FaultKind.MISSING_ROW, "node1");
            logAs("node1", "node1: condition=HALTED reason=the applier stopped at seq=7: no record in counters");
            logAs("node3", earlier);
            logAs("node2", "the applier stopped at seq=7: lock wait timeout (times=1)");
            logAs("node2", "node2 must be reseeded: the machine lost power");
            assertThat(history.violations()).isEmpty();

            logAs("node1", "node1: condition=HALTED reason=the applier stopped at seq=8: no record in children");
            logAs("node2", "node2: condition=HALTED reason=the applier stopped at seq=7: no record in counters");
            assertThat(history.violations()).hasSize(2);
            assertThat(history.repairs()).hasSize(2);
        }
    }

    private static void logAs(String node, String message) {
        LoggerFactory.getLogger("io.shareddb.junit." + node).info(message);
    }

    @Test
    void cutBlocksOnlyOneDirection() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            server.setSoTimeout((int) TIMEOUT.toMillis());
            int port = server.getLocalPort();
            Network network = Network.open(List.of(Set.of(), Set.of(port)));
            try (network;
                    Socket client = new Socket()) {
                client.connect(new InetSocketAddress(address(network, 0, 1), port), (int) TIMEOUT.toMillis());
                try (Socket accepted = server.accept()) {
                    send(client, 1);
                    assertThat(receive(accepted, TIMEOUT)).isEqualTo(1);
                    network.cut(0, 1);
                    send(client, 2);
                    send(accepted, 3);
                    assertThat(receive(client, TIMEOUT)).isEqualTo(3);
                    assertThat(receive(accepted, Duration.ofMillis(300))).isEqualTo(-1);
                    network.heal();
                    assertThat(receive(accepted, TIMEOUT)).isEqualTo(2);
                    network.reset(0, 1);
                    client.setSoTimeout((int) TIMEOUT.toMillis());
                    assertThat(client.getInputStream().read()).isEqualTo(-1);
                }
            }
        }
    }

    @Test
    void slowReceiverGetsAllData() throws Exception {
        byte[] payload = new byte[8 << 20];
        Arrays.fill(payload, (byte) 5);
        try (ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            server.setSoTimeout((int) TIMEOUT.toMillis());
            int port = server.getLocalPort();
            Network network = Network.open(List.of(Set.of(), Set.of(port)));
            try (network;
                    Socket client = new Socket()) {
                client.connect(new InetSocketAddress(address(network, 0, 1), port), (int) TIMEOUT.toMillis());
                try (Socket accepted = server.accept()) {
                    accepted.setSoTimeout((int) TIMEOUT.toMillis());
                    CompletableFuture<Void> sending = CompletableFuture.runAsync(
                            () -> {
                                try {
                                    client.getOutputStream().write(payload);
                                } catch (IOException e) {
                                    throw new UncheckedIOException(e);
                                }
                            },
                            Threads.PER_TASK);
                    assertThat(receive(accepted, TIMEOUT)).isEqualTo(5);
                    network.cut(0, 1);
                    network.heal();
                    assertThat(accepted.getInputStream().readNBytes(payload.length - 1))
                            .hasSize(payload.length - 1);
                    sending.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
                }
            }
        }
    }

    private String address(Network network, int from, int to) throws IOException {
        Path hosts = directory.resolve("hosts");
        network.writeHosts(from, hosts);
        return Files.readAllLines(hosts).stream()
                .filter(line -> line.endsWith(" " + network.hostName(to)))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .findFirst()
                .orElseThrow();
    }

    private static void send(Socket socket, int value) throws IOException {
        socket.getOutputStream().write(value);
        socket.getOutputStream().flush();
    }

    /** Returns the next byte, or -1 if none arrives in time. */
    private static int receive(Socket socket, Duration timeout) throws IOException {
        socket.setSoTimeout((int) timeout.toMillis());
        try {
            return socket.getInputStream().read();
        } catch (SocketTimeoutException e) {
            return -1;
        }
    }
}
