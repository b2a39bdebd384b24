package io.shareddb.server.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.junit.internal.Processes;
import io.shareddb.log.io.Folders;
import io.shareddb.node.config.Setting;
import io.shareddb.server.endtoend.Layout;
import io.shareddb.server.endtoend.SmallDisk;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/** Gives each node of a cluster its own network, disk and clock, so that a run can break them. Thread-safe. */
public final class Machines implements AutoCloseable {
    private static final int DISK_MEGABYTES = 4_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final TestCluster cluster;
    private final Network network;
    private final Map<Integer, SmallDisk> disks = new HashMap<>();
    private final Map<Integer, NodeClock> clocks = new HashMap<>();

    /**
     * Prepares the nodes of {@code cluster}, which must not have started, and takes ownership of the cluster.
     *
     * @param kinds the planned faults; use {@link #supports} to find out which of them this host can inject
     * @param light whether operators run without the optimizing compiler, which production nodes use
     */
    Machines(TestCluster cluster, List<FaultKind> kinds, boolean light) throws IOException, InterruptedException {
        this.cluster = cluster;
        this.network = Network.open(
                cluster.nodes().stream().map(node -> Set.of(node.clusterPort())).toList());
        publishAddresses();
        for (TestNode node : cluster.nodes()) {
            useNetwork(node, light);
            assignNewBootId(node);
            if (kinds.stream().anyMatch(FaultKind::needsDisk)) {
                mountDisk(node);
            }
            if (kinds.contains(FaultKind.JUMP_CLOCK)) {
                NodeClock.of(file(node, "clock")).ifPresent(clock -> {
                    clocks.put(node.index(), clock);
                    clock.environment().forEach(node::setEnvironment);
                });
            }
        }
    }

    /** Gives the nodes of {@code cluster}, which must not have started, only their own networks. */
    public static Machines withNetworks(TestCluster cluster) throws IOException, InterruptedException {
        return withNetworks(cluster, true);
    }

    /** Works like {@link #withNetworks(TestCluster)}. Operators that are not {@code light} optimize their code. */
    public static Machines withNetworks(TestCluster cluster, boolean light) throws IOException, InterruptedException {
        return new Machines(cluster, List.of(), light);
    }

    /** Updates the name resolution of all nodes at once, and their settings for their next start. */
    void publishAddresses() throws IOException {
        String peers = cluster.nodes().stream()
                .map(peer -> network.hostName(peer.index()) + ":" + peer.clusterPort())
                .collect(Collectors.joining(","));
        for (TestNode node : cluster.nodes()) {
            network.writeHosts(node.index(), file(node, "hosts"));
            node.set(Setting.ADVERTISE_HOST, network.hostName(node.index())).set(Setting.PEERS, peers);
        }
    }

    private void useNetwork(TestNode node, boolean light) {
        Path hosts = file(node, "hosts");
        node.set(Setting.ALLOWED_CLIENTS, "127.0.0.0/8")
                .setEnvironment(
                        "_JAVA_OPTIONS",
                        "-XX:TieredStopAtLevel=" + (light ? 1 : 4)
                                + " -Dio.netty.leakDetection.level=simple -Djdk.net.hosts.file=" + hosts
                                + " -Dshareddb.bootIdFile=" + file(node, "boot"));
    }

    /** Assigns a new boot id to the node's machine, as a reboot does. */
    void assignNewBootId(TestNode node) throws IOException {
        Files.writeString(file(node, "boot"), UUID.randomUUID().toString());
    }

    private void mountDisk(TestNode node) throws IOException {
        SmallDisk.mount(node.directory(), file(node, "disk"), DISK_MEGABYTES).ifPresent(disk -> {
            disks.put(node.index(), disk);
            node.set(Setting.DISK_WARN, "1GB")
                    .set(Setting.DISK_REFUSE, "300MB")
                    .set(Setting.HISTORY_RETENTION_SIZE, "1GB");
        });
    }

    /** Returns a file that belongs to the node but is not on its disk. */
    private Path file(TestNode node, String extension) {
        return cluster.directory().resolve(node.name() + "." + extension);
    }

    TestCluster cluster() {
        return cluster;
    }

    public Network network() {
        return network;
    }

    SmallDisk disk(int node) {
        return Objects.requireNonNull(disks.get(node));
    }

    NodeClock clock(int node) {
        return Objects.requireNonNull(clocks.get(node));
    }

    /** Returns whether this host supports the fault. */
    boolean supports(FaultKind kind) {
        int count = cluster.nodes().size();
        return (!kind.needsDisk() || disks.size() == count) && (kind != FaultKind.JUMP_CLOCK || clocks.size() == count);
    }

    /** Returns whether every node is ready and votes. */
    boolean allReady() {
        return cluster.nodes().stream()
                .allMatch(node -> node.isReady() && node.status().path("votes").asBoolean());
    }

    /** Kills the node and its scratch engines without reading its files. */
    void killAllProcesses(TestNode node) {
        node.kill();
        Poll.until("no process of " + node + " runs", TIMEOUT, () -> {
            List<Long> remaining = ProcessHandle.allProcesses()
                    .map(ProcessHandle::pid)
                    .filter(pid -> Processes.commandLineContains(pid, node.directory()))
                    .toList();
            remaining.forEach(Processes::killTree);
            return remaining.isEmpty();
        });
    }

    /**
     * Requests an operation and waits until it has finished.
     *
     * @throws IOException if the operation does not succeed
     */
    public void runOperation(int index, String method, String path, String body) throws IOException {
        TestNode node = cluster.node(index);
        HttpResponse<String> response = node.send(method, path, body);
        JsonNode operation = JSON.readTree(response.body()).path("operation");
        if (operation.path("state").asText().equals("running")) {
            String progress = "/v1/operations/" + operation.path("id").asText();
            try {
                operation = Poll.value(
                        () -> path + " ends",
                        TIMEOUT,
                        () -> Optional.of(JSON.readTree(
                                        node.send("GET", progress, "").body()))
                                .filter(current ->
                                        !current.path("state").asText().equals("running")));
            } catch (AssertionError e) {
                throw new IOException(e.getMessage(), e);
            }
        }
        if (response.statusCode() / 100 != 2
                || !(operation.isMissingNode()
                        || operation.path("state").asText().equals("done"))) {
            throw new IOException(path + " " + body + ": " + response.statusCode() + " " + response.body() + operation);
        }
    }

    /** Deletes the nodes' files after {@link #close}. Keeps the operators' logs, which explain long pauses. */
    void deleteFiles() throws IOException {
        for (TestNode node : cluster.nodes()) {
            if (Files.exists(Layout.of(node).operatorLog())) {
                Files.move(Layout.of(node).operatorLog(), file(node, "log"));
            }
            Folders.delete(node.directory());
            Files.deleteIfExists(file(node, "disk"));
        }
    }

    @Override
    public void close() {
        try {
            cluster.close();
        } finally {
            network.close();
            disks.values().forEach(SmallDisk::close);
        }
    }
}
