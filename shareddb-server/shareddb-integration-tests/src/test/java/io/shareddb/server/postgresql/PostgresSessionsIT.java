package io.shareddb.server.postgresql;

import io.shareddb.junit.TestCluster;
import io.shareddb.node.config.Setting;
import io.shareddb.server.sessions.SessionSearch;
import io.shareddb.testing.ExpectedLog;
import io.shareddb.testing.Seed;
import io.shareddb.testing.Tags;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compares generated sessions under faults with a plain PostgreSQL server. */
@Tag(Tags.POSTGRESQL)
@Tag(Tags.FAULTS)
@Tag(Tags.RANDOM)
@ExpectedLog(".") // The faults can cause any kind of error.
@Tag(Tags.CI)
class PostgresSessionsIT {
    @Test
    @Timeout(value = 40, unit = TimeUnit.MINUTES)
    void sessionsGetThePlainServersAnswersOrATruthfulError(@TempDir Path nodes, @TempDir Path plain) throws Exception {
        TestCluster.Builder cluster = TestCluster.builder()
                .directory(nodes)
                .set(Setting.ENGINE_FAMILY, "postgresql")
                .set(
                        Setting.ENGINE_BINARY,
                        PostgresPrograms.find(PostgresPrograms.OLDEST, "postgres")
                                .toString());
        try (PostgresSessionFamily family = new PostgresSessionFamily(PostgresPrograms.OLDEST, plain);
                SessionSearch search = new SessionSearch(family, cluster)) {
            search.assertNoDifference(Seed.of(1));
        }
    }
}
