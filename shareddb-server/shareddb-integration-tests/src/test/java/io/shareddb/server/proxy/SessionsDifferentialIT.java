package io.shareddb.server.proxy;

import io.shareddb.junit.TestCluster;
import io.shareddb.node.config.Setting;
import io.shareddb.server.sessions.SessionSearch;
import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Seed;
import io.shareddb.testing.Tags;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Extends the comparison of {@link DifferentialIT} to generated sessions that meet a fault. */
@Tag(Tags.FAULTS)
@Tag(Tags.RANDOM)
@ExpectedLog(".") // The faults can cause any kind of error.
@Tag(Tags.CI)
class SessionsDifferentialIT {
    @Test
    void everyAnswerIsThatOfAPlainEngineOrATruthfulError(@TempDir Path directory) throws Exception {
        try (MySqlSessions family = new MySqlSessions(directory.resolve("plain"));
                SessionSearch search = new SessionSearch(
                        family,
                        TestCluster.builder()
                                .directory(directory.resolve("cluster"))
                                .set(Setting.DB_INIT_PASS, ProxyEngine.PASSWORD))) {
            search.assertNoDifference(Seed.of(1));
        }
    }
}
