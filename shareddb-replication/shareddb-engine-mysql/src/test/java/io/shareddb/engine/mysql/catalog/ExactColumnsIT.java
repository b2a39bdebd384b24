package io.shareddb.engine.mysql.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.engine.mysql.TestConnections;
import io.shareddb.engine.mysql.TestEngine;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.managed.EngineBinaries;
import io.shareddb.engine.mysql.managed.ManagedEngineConfig;
import io.shareddb.testing.Tags;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads labels from MySQL 8, which {@code .ci/install-tools compat} installs. */
@Tag(Tags.COMPAT)
class ExactColumnsIT {
    @ParameterizedTest
    @ValueSource(strings = {"mysqld-8.4", "mysqld-8.0"})
    void readOnlyEngineReportsExactLabels(String program, @TempDir Path directory) throws Exception {
        ManagedEngineConfig config = ManagedEngineConfig.of(
                directory,
                EngineUnderTest.CACHE,
                EngineBinaries.find(program),
                TestEngine.freePort(),
                TestEngine.CLIENT,
                new TestConnections());
        try (TestEngine engine = new TestEngine(config)) {
            engine.process().start();
            engine.execute(
                    "SET GLOBAL read_only=0",
                    "CREATE DATABASE d CHARSET utf8mb4",
                    "CREATE TABLE d.t (e ENUM('yes', '?'), s SET('a', '😀') CHARSET utf16)",
                    "SET GLOBAL super_read_only=1");
            String printed = engine.query("SHOW CREATE TABLE d.t").getFirst().get(1);

            try (AdminSession session =
                    AdminSession.open(engine.process().access().administration())) {
                assertThat(ExactColumns.correct(session, "d.t", printed))
                        .contains("enum('yes',X'3F')", "set('a',X'D83DDE00')");
            }
        }
    }
}
