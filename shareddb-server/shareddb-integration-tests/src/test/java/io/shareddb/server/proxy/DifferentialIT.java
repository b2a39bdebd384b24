package io.shareddb.server.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.proxy.mysql.sql.Consistency;
import io.shareddb.server.proxy.Comparison.Mode;
import io.shareddb.server.proxy.Comparison.Server;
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
 * Tests that statements get the same response packets from an engine, through the leader and through a follower. The
 * comparison covers columns, rows, status, insert ids, counts, warnings and errors. {@code docs/reference/limits.md}
 * lists the exceptions.
 *
 * <p>Both proxies use the same engine. A local read therefore sees writes on the other connection immediately, and
 * every difference is caused by a proxy.
 */
@Tag(Tags.RANDOM)
class DifferentialIT {
    private static final Logger log = LoggerFactory.getLogger(DifferentialIT.class);
    private static final int LEAST_STATEMENTS = 5_000;
    private static final int DIFFERENCES_SHOWN = 25;

    @TempDir
    static Path directory;

    @Test
    void everyNodeAnswersAsItsEngine() throws Exception {
        long seed = Seed.of(20261128);
        try (ProxyEngine engine = ProxyEngine.started(directory);
                TestProxy leader = new TestProxy();
                TestProxy follower = new TestProxy(TestProxy.config().with(Consistency.EVENTUAL));
                Comparison comparison = new Comparison(
                        List.of(),
                        List.of(
                                new Server("engine", engine.port()),
                                new Server("leader", leader.port()),
                                new Server("follower", follower.port())))) {
            leader.cluster.engine(engine.local());
            leader.cluster.leading(1);
            follower.cluster.engine(engine.local());
            follower.cluster.following(1, FakeCluster.B, leader.port());
            for (Mode mode : Mode.values()) {
                for (Corpus part : Corpus.parts(seed, mode.prepares())) {
                    comparison.run(mode, part);
                }
            }
            List<String> differences = comparison.differences();
            int statements = comparison.statements();
            log.info("seed={} statements={} differences={}", seed, statements, differences.size());
            assertThat(differences.stream().limit(DIFFERENCES_SHOWN).toList())
                    .as("%d differences in %d statements, seed %d", differences.size(), statements, seed)
                    .isEmpty();
            assertThat(statements).isGreaterThanOrEqualTo(LEAST_STATEMENTS);
            assertThat(follower.proxy.metrics().counters().localStatements()).isGreaterThan(LEAST_STATEMENTS);
        }
    }
}
