package io.shareddb.server.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.postgresql.wal.ControlFile;
import io.shareddb.engine.postgresql.wal.WalDirectory;
import io.shareddb.engine.postgresql.wal.WalParser;
import io.shareddb.engine.postgresql.wal.WalPosition;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.server.endtoend.Layout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;

/** Tests how a node treats the files that a crash or a long run leaves behind. */
@OnPostgresCluster
class PostgresFilesIT {
    private final TestCluster cluster;
    private final Notes notes;

    PostgresFilesIT(TestCluster cluster, TestDatabase database) throws SQLException {
        this.cluster = cluster;
        this.notes = Notes.create(cluster, database.name());
    }

    @Test
    void formerLeaderFollowsAlthoughItsWalEndsWithinARecord() throws Exception {
        TestNode former = cluster.leader();
        Repairs before = Repairs.of(former);
        former.stop();
        appendIncompleteRecord(Layout.of(former).data());
        notes.add(cluster.leader(), "after");
        former.start();

        notes.assertEverywhere("after");
        assertThat(Repairs.of(former).since(before)).isEqualTo(Repairs.NONE);
    }

    /** Fills the last segment like a primary that dies while it creates the next one. See {@link WalParser}. */
    private static void appendIncompleteRecord(Path data) throws IOException {
        WalDirectory wal = new WalDirectory(data);
        WalPosition end = wal.findEnd();
        int timeline = end.timeline().number();
        long start = WalParser.segmentStart(end.lsn());
        ByteBuffer segment = ByteBuffer.wrap(wal.read(timeline, start, WalParser.SEGMENT_BYTES))
                .order(ByteOrder.nativeOrder());
        ByteBuffer record = ByteBuffer.allocate(WalParser.SEGMENT_BYTES).order(ByteOrder.nativeOrder());
        record.putInt(0, record.capacity()).putLong(8, ControlFile.read(data).checkpointLsn());
        segment.position((int) (end.lsn() - start));
        while (segment.hasRemaining()) {
            long lsn = start + segment.position();
            if (lsn % WalParser.PAGE_BYTES == 0) {
                boolean continues = record.position() > 0;
                segment.putShort(segment.getShort(0)).putShort((short) (continues ? 1 : 0));
                segment.putInt(timeline).putLong(lsn);
                segment.putInt(continues ? record.remaining() : 0).putInt(0);
            }
            segment.putLong(record.getLong());
        }
        String name = "%08X%08X%08X".formatted(timeline, start >>> 32, (start >>> 24) & 0xff);
        Files.write(data.resolve("pg_wal").resolve(name), segment.array());
    }

    @Test
    void interruptedInstallIsCompletedAtTheNextStart() throws Exception {
        TestNode follower = cluster.follower();
        Repairs before = Repairs.of(follower);
        follower.stop();
        Path data = Layout.of(follower).data();
        Files.move(data, data.resolveSibling("incoming.complete"));
        follower.start();
        notes.add(cluster.leader(), "after");

        notes.assertEverywhere("after");
        assertThat(Repairs.of(follower).since(before)).isEqualTo(Repairs.NONE);
    }

    @Test
    void logIsRotatedWhileTheEngineRuns() throws Exception {
        TestNode leader = cluster.leader();
        Path log = Layout.of(leader).engineLog();
        notes.execute(leader, "DO $$ BEGIN RAISE LOG '%', repeat('x', 9 << 20); END $$");
        Poll.until("the log is rotated", Notes.TIMEOUT, () -> Files.size(log) < 2 << 20);
        notes.execute(leader, "DO $$ BEGIN RAISE LOG 'after the rotation'; END $$");

        assertThat(Path.of(log + ".1")).isNotEmptyFile();
        assertThat(Files.size(log)).isLessThan(2 << 20);
        assertThat(log).content().contains("after the rotation");
    }
}
