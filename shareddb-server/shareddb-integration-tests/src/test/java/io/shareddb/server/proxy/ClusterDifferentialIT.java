package io.shareddb.server.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.junit.TestCluster;
import io.shareddb.server.proxy.ResponseComparison.Mode;
import io.shareddb.server.proxy.ResponseComparison.Server;
import io.shareddb.testing.Depth;
import io.shareddb.testing.Seed;
import io.shareddb.testing.Tags;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the comparison of {@link DifferentialIT} on a replicating cluster of three nodes. It compares a standalone
 * engine with a session on the leader and a session on a follower. {@code -Psoak} compares the full corpus, and other
 * builds compare a subset.
 */
@OnEmbeddedCluster
@Tag(Tags.RANDOM)
class ClusterDifferentialIT {
    private static final Logger log = LoggerFactory.getLogger(ClusterDifferentialIT.class);
    private static final int MAX_REPORTED_DIFFERENCES = 25;
    private static final List<String> DEFAULT_CORPORA =
            List.of("routines", "metadata", "json", "transactions", "temporary", "errors", "settings");

    @TempDir
    static Path directory;

    @Test
    void everyNodeRespondsLikeAStandaloneEngine(TestCluster cluster) throws Exception {
        boolean fullRun = Depth.current().isLong();
        long seed = Seed.of(20261128);
        try (ProxyEngine engine = ProxyEngine.started(directory.resolve("alone"))) {
            ResponseComparison comparison = new ResponseComparison(
                    List.of(),
                    List.of(
                            new Server("engine", engine.port()),
                            new Server("leader", cluster.leader().clientPort()),
                            new Server("follower", cluster.follower().clientPort())));
            for (Mode mode : fullRun ? Mode.values() : new Mode[] {Mode.TEXT, Mode.OLD_PREPARED}) {
                for (Corpus corpus : Corpus.all(seed, mode.usesPreparedStatements())) {
                    if (fullRun || DEFAULT_CORPORA.contains(corpus.name())) {
                        comparison.run(mode, corpus);
                        cluster.assertEnginesEqual();
                    }
                }
            }
            List<String> differences = comparison.differences();
            int statements = comparison.statementCount();
            log.info("seed={} statements={} differences={}", seed, statements, differences.size());
            assertThat(differences.stream().limit(MAX_REPORTED_DIFFERENCES).toList())
                    .as("%d differences in %d statements, seed %d", differences.size(), statements, seed)
                    .isEmpty();
        }
    }
}
