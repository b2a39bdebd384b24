package io.shareddb.server.restart;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.server.endtoend.Launcher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Restarts a cluster's engines while clients without retries work on every node. */
final class RestartLoad {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** One unit of a client's work. */
    @FunctionalInterface
    interface Work {
        void run() throws Exception;
    }

    private record Client(String name, Work work, AtomicInteger completed) {}

    private final List<Client> clients = new ArrayList<>();
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private volatile boolean stopped;

    /** Adds a client that repeats {@code work}. */
    void add(String name, Work work) {
        clients.add(new Client(name, work, new AtomicInteger()));
    }

    /** Runs {@code shareddb cluster restart}, and checks that all engines are new and that no client saw an error. */
    void restart(TestCluster cluster, String... options) throws Exception {
        List<TestNode> nodes = cluster.nodes();
        List<Long> engines = nodes.stream().map(TestNode::enginePid).toList();
        TestNode leader = cluster.leader();
        TestNode asked = nodes.size() == 1 ? leader : cluster.follower();
        String[] command = Stream.concat(Stream.of("cluster", "restart"), Stream.of(options))
                .toArray(String[]::new);

        List<Thread> threads = clients.stream()
                .map(client -> Thread.ofPlatform().start(() -> repeat(client)))
                .toList();
        try {
            awaitProgress();
            Launcher.Outcome outcome = Launcher.run(asked, command);
            assertThat(outcome.exitCode()).as(outcome.output()).isZero();
            assertThat(outcome.output().strip()).endsWith(leader.name());
            awaitProgress();
        } finally {
            stopped = true;
            for (Thread thread : threads) {
                thread.join();
            }
        }
        assertThat(errors).isEmpty();
        assertThat(nodes).map(TestNode::enginePid).doesNotContainAnyElementsOf(engines);
        assertThat(Launcher.run(asked, "cluster", "restart", "--pending", "--dry-run")
                        .output())
                .contains("nothing will change");
        Launcher.Outcome check = Launcher.run(asked, "node", "safe-to-stop", leader.name(), "--timeout", "30");
        assertThat(check.output()).contains(nodes.size() == 1 ? "no other node can lead" : "can stop now");
    }

    private void repeat(Client client) {
        while (!stopped && errors.isEmpty()) {
            try {
                client.work().run();
                client.completed().incrementAndGet();
            } catch (Exception e) {
                errors.add(client.name() + ": " + e);
            }
        }
    }

    private void awaitProgress() {
        for (Client client : clients) {
            int before = client.completed().get();
            Poll.until(
                    client.name() + " makes progress",
                    TIMEOUT,
                    () -> client.completed().get() > before + 1 || !errors.isEmpty());
        }
    }
}
