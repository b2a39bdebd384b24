package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.Poll;
import io.shareddb.testing.Depth;
import io.shareddb.testing.Seed;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs every {@link Attack} at random against all nodes. Under {@code -Psoak}, the test takes an hour. */
@OnFeatureCluster
@Tag(Tags.RANDOM)
@Tag(Tags.MARIADB)
@Tag(Tags.NIGHTLY)
class HostileClientsIT {
    private static final Logger log = LoggerFactory.getLogger(HostileClientsIT.class);
    private static final Duration DURATION = Duration.ofSeconds(Depth.rounds("shareddb.hostile.seconds", 5, 3600));
    private static final int ATTACKERS = 3;
    /** The allowed heap growth. Bounded caches, such as the statement statistics, fill up during the run. */
    private static final long MAX_GROWTH_BYTES = 8 << 20;

    private static final Pattern HISTOGRAM_TOTAL = Pattern.compile("Total\\s+\\d+\\s+(\\d+)");

    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void noNodeCrashesOrLeaksMemory(TestCluster cluster) throws Exception {
        cluster.leader()
                .execute(
                        "CREATE DATABASE hostile",
                        "CREATE USER hostile IDENTIFIED BY '" + Attack.ACCOUNT.password() + "'",
                        "GRANT SELECT ON hostile.* TO hostile");
        cluster.awaitHealthy();
        long seed = Seed.of(1);
        List<Long> operatorPids =
                cluster.nodes().stream().map(TestNode::operatorPid).toList();
        List<Long> before = new ArrayList<>();
        for (TestNode node : cluster.nodes()) {
            before.add(liveHeapBytes(node));
        }

        ExecutorService executor = Executors.newFixedThreadPool(ATTACKERS);
        try {
            List<Callable<Integer>> attackers = IntStream.range(0, ATTACKERS)
                    .<Callable<Integer>>mapToObj(i -> () -> attack(cluster, new Random(seed + i)))
                    .toList();
            for (Future<Integer> attacks : executor.invokeAll(attackers)) {
                log.info("an attacker has finished: attacks={}", attacks.get());
            }
        } finally {
            executor.shutdownNow();
        }

        assertThat(cluster.nodes().stream().map(TestNode::operatorPid).toList()).isEqualTo(operatorPids);
        for (TestNode node : cluster.nodes()) {
            Poll.until(
                    "the hostile sessions end",
                    Duration.ofMinutes(1),
                    () -> hostileSessions(node).isEmpty());
            long after = liveHeapBytes(node);
            log.info("{}: live heap before={} after={}", node, before.get(node.index()), after);
            assertThat(after).isLessThan(before.get(node.index()) + MAX_GROWTH_BYTES);
        }
        cluster.leader().execute("DROP USER hostile", "DROP DATABASE hostile");
    }

    /** Runs each attack at least once, and checks after each one that the node still serves. */
    private static int attack(TestCluster cluster, Random random) throws SQLException {
        long deadlineNanos = System.nanoTime() + DURATION.toNanos();
        List<Attack> attacks = new ArrayList<>(List.of(Attack.values()));
        int count = 0;
        do {
            Collections.shuffle(attacks, random);
            for (Attack attack : attacks) {
                TestNode node = cluster.node(random.nextInt(cluster.nodes().size()));
                try {
                    attack.run(node, random);
                } catch (IOException e) {
                    log.debug("{} closed the connection of attack {}: {}", node, attack, e.toString());
                }
                node.execute("BEGIN", "SELECT COUNT(*) FROM mysql.user", "COMMIT");
                count++;
            }
        } while (System.nanoTime() - deadlineNanos < 0);
        return count;
    }

    private static List<String> hostileSessions(TestNode node) throws SQLException {
        try (Connection connection = node.connect("");
                Statement statement = connection.createStatement()) {
            return Engines.column(statement, "SELECT id FROM information_schema.processlist WHERE user = 'hostile'");
        }
    }

    /** Returns the size of the operator's live heap. The histogram command triggers a full garbage collection first. */
    private static long liveHeapBytes(TestNode node) throws IOException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Process process = new ProcessBuilder(jcmd, String.valueOf(node.operatorPid()), "GC.class_histogram")
                .redirectErrorStream(true)
                .start();
        String histogram = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        log.info("{}: largest classes:\n{}", node, histogram.lines().limit(15).collect(Collectors.joining("\n")));
        Matcher total = HISTOGRAM_TOTAL.matcher(histogram);
        assertThat(total.find()).as(histogram).isTrue();
        return Long.parseLong(total.group(1));
    }
}
