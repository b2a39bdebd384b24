package io.shareddb.engine.mysql.external;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoopGroup;
import io.shareddb.engine.mysql.TestEngine;
import io.shareddb.engine.mysql.capture.Capture;
import io.shareddb.engine.mysql.capture.CaptureConfig;
import io.shareddb.engine.mysql.catalog.Catalog;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.spi.ExistingData;
import io.shareddb.log.InMemoryReplicatedLog;
import io.shareddb.log.history.HistoryFixture;
import io.shareddb.log.history.LogHistory;
import io.shareddb.log.io.EventLoops;
import io.shareddb.testing.Tags;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tags.MARIADB)
@Tag(Tags.CI)
class ExistingContentIT {
    @Test
    void onlyDatabasesWithoutAnyObjectAreDropped(@TempDir Path directory) throws Exception {
        try (TestEngine engine = TestEngine.started(directory);
                AdminSession session =
                        AdminSession.open(engine.process().access().administration())) {
            session.discardOnClose();
            session.execute("SET sql_log_bin = 0");
            for (String database : List.of("unused", "with_event", "with_routine", "with_table", "with_view")) {
                session.execute("CREATE DATABASE " + database);
            }
            assertThat(problems(session, ExistingData.REFUSE)).isEmpty();
            assertThat(problems(session, ExistingData.KEEP)).contains("but they are gone");

            session.execute("CREATE EVENT with_event.e ON SCHEDULE EVERY 1 DAY DISABLE DO DO 1");
            session.execute("CREATE PROCEDURE with_routine.p() DO 1");
            session.execute("CREATE TABLE with_table.t (id INT)");
            session.execute("CREATE VIEW with_view.v AS SELECT 1");
            assertThat(problems(session, ExistingData.REFUSE))
                    .contains("with_event", "with_routine", "with_table", "with_view");
            assertThat(problems(session, ExistingData.REPLACE)).isEmpty();
            assertThat(ExistingContent.check(session, ExistingData.KEEP, new ArrayList<>()))
                    .isEmpty();

            ExistingContent.drop(session, ExistingContent.check(session, ExistingData.REPLACE, new ArrayList<>()));
            assertThat(Catalog.of(session).databases())
                    .containsExactlyInAnyOrder("with_event", "with_routine", "with_table", "with_view");

            engine.execute(
                    "SET sql_log_bin = 0",
                    "XA START 'x'",
                    "INSERT INTO with_table.t VALUES (1)",
                    "XA END 'x'",
                    "XA PREPARE 'x'");
            assertThat(problems(session, ExistingData.KEEP)).contains("1 prepared XA transactions", "is reserved");

            assertThat(problems(session, ExistingData.KEEP)).doesNotContain("replication clients");
            EventLoopGroup group = EventLoops.start(1, "replica");
            try (LogHistory history = new HistoryFixture(directory.resolve("history")).history;
                    Capture replica = new Capture(
                            CaptureConfig.of(
                                    engine.process().flavor(), engine.process().access()),
                            group,
                            new InMemoryReplicatedLog(Runnable::run),
                            history,
                            failure -> {})) {
                replica.connect(engine.process().flavor().parsePosition(""))
                        .toCompletableFuture()
                        .join();
                assertThat(problems(session, ExistingData.KEEP)).contains("1 replication clients read its binlog");
            } finally {
                group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
            }
        }
    }

    private static String problems(AdminSession session, ExistingData existing) {
        List<EngineProblem> problems = new ArrayList<>();
        ExistingContent.check(session, existing, problems);
        return EngineProblem.describe(problems);
    }
}
