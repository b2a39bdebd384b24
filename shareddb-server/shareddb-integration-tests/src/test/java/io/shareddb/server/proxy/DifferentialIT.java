package io.shareddb.server.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.proxy.config.Consistency;
import io.shareddb.proxy.stats.ProxyCounter;
import io.shareddb.server.proxy.ResponseComparison.Mode;
import io.shareddb.server.proxy.ResponseComparison.Server;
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
 * comparison covers columns, rows, status, insert ids, counts, warnings and errors. {@code docs/reference/mysql.md}
 * lists the exceptions.
 *
 * <p>Both proxies use the same engine. A local read therefore sees writes on the other connection immediately, and
 * every difference is caused by a proxy.
 */
@Tag(Tags.RANDOM)
class DifferentialIT {
    private static final Logger log = LoggerFactory.getLogger(DifferentialIT.class);
    private static final int MIN_STATEMENTS = 5_000;
    private static final int MAX_REPORTED_DIFFERENCES = 25;

    @TempDir
    static Path directory;

    @Test
    void everyNodeRespondsLikeItsEngine() throws Exception {
        long seed = Seed.of(20261128);
        try (ProxyEngine engine = ProxyEngine.started(directory);
                TestProxy leader = new TestProxy();
                TestProxy follower = new TestProxy(TestProxy.config().toBuilder()
                        .consistency(Consistency.EVENTUAL)
                        .build())) {
            ResponseComparison comparison = new ResponseComparison(
                    List.of(),
                    List.of(
                            new Server("engine", engine.port()),
                            new Server("leader", leader.port()),
                            new Server("follower", follower.port())));
            leader.cluster.engine(engine.localEngine());
            leader.cluster.becomeLeader(1);
            follower.cluster.engine(engine.localEngine());
            follower.cluster.becomeFollower(1, FakeCluster.B, leader);
            for (Mode mode : Mode.values()) {
                for (Corpus corpus : Corpus.all(seed, mode.usesPreparedStatements())) {
                    comparison.run(mode, corpus);
                }
            }
            List<String> differences = comparison.differences();
            int statements = comparison.statementCount();
            log.info("seed={} statements={} differences={}", seed, statements, differences.size());
            assertThat(differences.stream().limit(MAX_REPORTED_DIFFERENCES).toList())
                    .as("%d differences in %d statements, seed %d", differences.size(), statements, seed)
                    .isEmpty();
            assertThat(statements).isGreaterThanOrEqualTo(MIN_STATEMENTS);
            assertThat(follower.proxy.metrics().count(ProxyCounter.LOCAL_STATEMENTS))
                    .isGreaterThan(MIN_STATEMENTS);
        }
    }
}
