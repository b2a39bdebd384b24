package io.shareddb.engine.mysql.relay;

import static io.shareddb.engine.mysql.TestEngine.await;
import static io.shareddb.engine.mysql.relay.ReplicationFixture.checksums;
import static io.shareddb.engine.mysql.relay.ReplicationFixture.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.ReadEviction;
import io.shareddb.engine.mysql.TestEngine;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.copy.CopyChecks;
import io.shareddb.engine.mysql.copy.SnapshotSink;
import io.shareddb.engine.mysql.copy.SqlSnapshotSource;
import io.shareddb.engine.mysql.copy.SqlSnapshotWriter;
import io.shareddb.engine.mysql.copy.TableCopy;
import io.shareddb.engine.snapshot.SnapshotFrame;
import io.shareddb.engine.snapshot.SnapshotWriter;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.testing.Tags;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that copies of a follower give way to its applier. */
@Tag(Tags.CI)
@Tag(Tags.COPIES)
class YieldingCopyIT {
    private static final ReadEviction.Readers NO_CLIENTS = new ReadEviction.Readers() {};

    @TempDir
    Path directory;

    private ReplicationFixture fixture;
    private TestEngine leader;
    private TestEngine follower;

    @BeforeEach
    void start() throws Exception {
        fixture = new ReplicationFixture(directory);
        leader = fixture.leader();
        follower = fixture.follower();
        run(leader, "CREATE DATABASE shop", "CREATE USER clerk", "CREATE TABLE shop.t (id INT PRIMARY KEY)");
        run(leader, "INSERT INTO shop.t VALUES (1), (2)");
        fixture.awaitApplied(follower);
    }

    @AfterEach
    void stop() throws Exception {
        fixture.close();
    }

    @Test
    void rowCopyRestartsUntilItsLastAttemptWhichOutlastsTheApplier() throws Exception {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        InterruptedSink sink = new InterruptedSink(snapshot);
        EnginePosition position = ((SqlSnapshotSource) follower.administration().snapshotSource()).copyTo(sink);
        assertThat(sink.attempt).isEqualTo(4);

        TestEngine target = fixture.engine(directory.resolve("c"));
        assertThat(target.administration()
                        .snapshotLoader()
                        .load(new ByteArrayInputStream(snapshot.toByteArray()), progress -> {}))
                .isEqualTo(position);
        fixture.follow(target, fixture.relay());
        fixture.awaitApplied(target);
        assertThat(checksums(target)).isEqualTo(checksums(leader));
        assertThat(target.query("SHOW CREATE TABLE shop.t")).isEqualTo(leader.query("SHOW CREATE TABLE shop.t"));
    }

    @Test
    @Tag(Tags.MARIADB)
    @Tag(Tags.NIGHTLY)
    void fileCopyGivesWayOnlyToAnElection() throws Exception {

        AtomicBoolean interrupted = new AtomicBoolean();
        assertThatThrownBy(() -> follower.process()
                        .fileSnapshots()
                        .orElseThrow()
                        .source()
                        .writeTo(OutputStream.nullOutputStream(), progress -> {
                            if (progress.phase().contains("copying files") && !interrupted.getAndSet(true)) {
                                write("INSERT INTO shop.t VALUES (3)");
                                fixture.awaitApplied(follower);
                                write("ALTER TABLE shop.t ADD c INT");
                                assertStaysBlocked();
                                evictUntilApplied(ReadEviction.ALL);
                            }
                        }))
                .isInstanceOf(EngineException.class);
        assertThat(interrupted).isTrue();
    }

    private void write(String sql) {
        try {
            run(leader, sql);
        } catch (SQLException e) {
            throw new AssertionError(sql, e);
        }
    }

    private boolean evict(ReadEviction eviction) {
        return follower.administration().unblockApplier(eviction, Duration.ZERO, NO_CLIENTS);
    }

    private void assertStaysBlocked() {
        await("the applier waits", () -> evict(ReadEviction.STREAMING));
        assertThat(evict(ReadEviction.NONE)).isTrue();
    }

    private void evictUntilApplied(ReadEviction eviction) {
        await("the applier waits", () -> evict(eviction));
        fixture.awaitApplied(follower);
    }

    /** Alters the table once in each attempt: at its beginning, where MySQL's applier is paused, or at the rows. */
    private final class InterruptedSink implements SnapshotSink {
        private final SnapshotSink target;
        private int attempt;

        InterruptedSink(OutputStream out) throws IOException {
            target = new SqlSnapshotWriter(new SnapshotWriter(out), progress -> {}, CopyChecks::refuse);
        }

        private void alter() {
            YieldingCopyIT.this.write("ALTER TABLE shop.t ADD c" + attempt + " INT DEFAULT " + attempt);
            if (attempt < 4) {
                evictUntilApplied(ReadEviction.REPEATABLE);
            } else {
                assertStaysBlocked();
            }
        }

        @Override
        public void begin(SnapshotFrame.Header header) throws IOException {
            target.begin(header);
            if (++attempt == 1) {
                alter();
            }
        }

        @Override
        public void copyRows(BulkConnection connection, TableCopy table) throws IOException {
            if (attempt > 1 && table.table().quoted().equals("`shop`.`t`")) {
                alter();
            }
            target.copyRows(connection, table);
        }

        @Override
        public void write(List<SnapshotFrame> frames) throws IOException {
            target.write(frames);
        }

        @Override
        public void end() throws IOException {
            target.end();
        }

        @Override
        public void restart(String reason) throws IOException {
            target.restart(reason);
        }
    }
}
