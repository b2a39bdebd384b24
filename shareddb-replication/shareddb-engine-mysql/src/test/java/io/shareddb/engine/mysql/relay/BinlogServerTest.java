package io.shareddb.engine.mysql.relay;

import static io.shareddb.engine.mysql.TestEngine.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.history.changes.CommitMarker;
import io.shareddb.engine.mysql.flavor.mariadb.MariaDbFlavor;
import io.shareddb.engine.mysql.history.MarkerSavepoint;
import io.shareddb.log.NodeId;
import io.shareddb.log.history.EpochWriter;
import io.shareddb.log.history.Fragment;
import io.shareddb.log.history.OpenEpochRequest;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.protocol.binlog.EventHeader;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.binlog.MariaDbGtidEvent;
import io.shareddb.protocol.packet.SqlException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BinlogServerTest {
    @TempDir
    Path directory;

    private ReplicationFixture fixture;
    private BinlogServer relay;
    private EpochWriter<String> writer;
    private final BlockingQueue<String> awaitedPositions = new LinkedBlockingQueue<>();
    private volatile String applied = "";

    @BeforeEach
    void start() throws Exception {
        fixture = new ReplicationFixture(directory, new MariaDbFlavor());
        relay = fixture.relay(
                new RelayConfig("127.0.0.1", 0, 1 << 20, 256 << 10, Duration.ofMillis(200), false),
                new AppliedAtOnce() {
                    @Override
                    public boolean awaitApplied(EnginePosition position, Duration timeout) {
                        awaitedPositions.add(position.text());
                        return applied.equals(position.text());
                    }
                });
        writer = new EpochWriter<>(fixture.log, fixture.history, new NoOpListener());
    }

    @AfterEach
    void stop() {
        fixture.close();
    }

    private static final class NoOpListener implements EpochWriter.Listener<String> {
        @Override
        public void onCommitted(List<String> tickets, long appendedNanos) {}

        @Override
        public void onWritable() {}

        @Override
        public void onEnded(Throwable cause) {}
    }

    private TestReplica replica() {
        TestReplica replica =
                new TestReplica(fixture.group, relay.address(), relay.address().account());
        fixture.resources.add(replica);
        return replica;
    }

    private static ByteBuffer event(int type, int bodyBytes) {
        ByteBuf event = Unpooled.buffer();
        new EventHeader(1, type, 101, EventHeader.BYTES + bodyBytes + 4L, 0, 0).write(event);
        return ByteBuffer.wrap(ByteBufUtil.getBytes(event.writeZero(bodyBytes + 4)));
    }

    private void openEpoch() throws Exception {
        fixture.log.elect(1);
        writer.open(new OpenEpochRequest(
                        1,
                        0,
                        "mariadb",
                        new NodeId("n1"),
                        "11.4",
                        new MariaDbFlavor().parsePosition(""),
                        event(15, 233)))
                .toCompletableFuture()
                .get(10, TimeUnit.SECONDS);
    }

    private void write(int number, int bodyBytes) {
        write(number, event(2, bodyBytes));
    }

    private void write(int number, ByteBuffer events) {
        writer.add(new Fragment(true, true, "0-101-" + number, 0, events), "t" + number);
        writer.flush();
        await("transaction " + number, () -> fixture.history.committed().seq() >= number);
    }

    @Test
    void onlyTheAccountOfItsAddressMayLogIn() throws Exception {
        Credentials valid = relay.address().account();
        for (Credentials wrong :
                List.of(new Credentials(valid.user(), "guess"), new Credentials("root", valid.password()))) {
            try (TestReplica unauthorized = new TestReplica(fixture.group, relay.address(), wrong)) {
                assertThatThrownBy(() -> unauthorized.session().get(10, TimeUnit.SECONDS))
                        .hasCauseInstanceOf(SqlException.class)
                        .hasMessageContaining("1045");
            }
        }
        assertThat(replica().session().get(10, TimeUnit.SECONDS).greeting().serverVersion())
                .contains("MariaDB");
    }

    @Test
    void answersReplicaCommandsAndRejectsOthers() throws Exception {
        TestReplica replica = replica();
        replica.session().get(10, TimeUnit.SECONDS);
        assertThat(replica.query("SET @master_heartbeat_period= 1000000")).isEqualTo("ok");
        assertThat(replica.query("SELECT * FROM mysql.user")).isEqualTo("error 1193");
        assertThat(replica.request(out -> out.writeByte(0x0e))).isEqualTo("ok"); // COM_PING
        // COM_STMT_PREPARE
        assertThat(replica.request(out -> out.writeByte(0x16).writeByte('x'))).isEqualTo("error 1047");
        assertThat(replica.request(out -> out.writeByte(0x12).writeZero(10))).isEqualTo("error 1236"); // no position
    }

    @Test
    void waitsForTheFirstEpochThenSendsEventsAndHeartbeats() throws Exception {
        TestReplica replica = replica();
        replica.session().get(10, TimeUnit.SECONDS);
        replica.query("SET @master_heartbeat_period= 100000000"); // 100 ms
        replica.dump("");
        await("the stream to start", relay::isStreaming);
        assertThat(replica.hasNoMessages()).isTrue();
        openEpoch();
        assertThat(List.of(replica.next(), replica.next(), replica.next())).containsExactly("rotate", "format", "list");
        assertThat(replica.next()).isEqualTo("heartbeat 4");
        write(1, 77);
        String message = replica.next();
        while (message.equals("heartbeat 4")) {
            message = replica.next();
        }
        assertThat(message).isEqualTo("event 2 104");
        assertThat(replica.next()).isEqualTo("heartbeat 104");
        assertThat(relay.lastSentSeq()).isEqualTo(1);
    }

    private static ByteBuffer gtidEvent(int flags) {
        return event(EventType.MARIADB_GTID, 19).put(EventHeader.BYTES + 12, (byte) flags);
    }

    private static ByteBuffer transaction(int gtidFlags, int changeType, int changeBytes) {
        return Unpooled.copiedBuffer(gtidEvent(gtidFlags), event(changeType, changeBytes), event(EventType.XID, 8))
                .nioBuffer();
    }

    private static ByteBuffer rowsFollowedBy(int gtidFlags, String sql) {
        int postHeaderBytes = 14; // with an empty name of the database
        ByteBuffer query = event(EventType.QUERY, postHeaderBytes + sql.length())
                .put(EventHeader.BYTES, new byte[postHeaderBytes])
                .put(EventHeader.BYTES + postHeaderBytes, sql.getBytes(StandardCharsets.US_ASCII));
        return Unpooled.copiedBuffer(
                        gtidEvent(gtidFlags), event(EventType.WRITE_ROWS_V1, 10), query, event(EventType.XID, 8))
                .nioBuffer();
    }

    @Test
    void mergesRowTransactionsUpToTheNextStatementOrTheGate() throws Exception {
        int flags = MariaDbGtidEvent.TRANSACTIONAL | MariaDbGtidEvent.ALLOW_PARALLEL;
        openEpoch();
        int single = 32; // A new stream starts without merging, so that a failing transaction can be identified.
        for (int number = 1; number <= single; number++) {
            write(number, transaction(flags, EventType.WRITE_ROWS_V1, 10));
        }
        String marker = MarkerSavepoint.sql(new CommitMarker("a".repeat(32)));
        write(single + 1, rowsFollowedBy(flags, marker));
        write(single + 2, transaction(flags | MariaDbGtidEvent.COMMIT_ID, EventType.WRITE_ROWS_V1, 12));
        write(single + 3, rowsFollowedBy(flags, "ROLLBACK TO " + marker));
        write(single + 4, transaction(flags, EventType.WRITE_ROWS_V1, 14));
        write(single + 5, rowsFollowedBy(flags, marker));
        write(single + 6, transaction(flags, EventType.WRITE_ROWS_V1, 16));
        RelayGate gate = new RelayGate(System::nanoTime);
        gate.hold(Duration.ofHours(1));
        assertThat(gate.advance(single + 5, Duration.ofHours(1))).isTrue();
        relay = fixture.relay(RelayConfig.onLoopback(), new AppliedAtOnce() {
            @Override
            public boolean awaitAdmission(long seq, Duration timeout) throws InterruptedException {
                return gate.await(seq, timeout);
            }

            @Override
            public boolean acceptsMergedTransactions() {
                return true;
            }
        });
        TestReplica replica = replica();
        replica.session().get(10, TimeUnit.SECONDS);
        replica.dump("");
        assertThat(List.of(replica.next(), replica.next(), replica.next())).containsExactly("rotate", "format", "list");

        List<Integer> types = new ArrayList<>();
        while (types.size() < 3 * single + 14) {
            types.add(Integer.valueOf(replica.next().split(" ", -1)[1]));
        }

        int gtid = EventType.MARIADB_GTID;
        int rows = EventType.WRITE_ROWS_V1;
        int commit = EventType.XID;
        int zone = EventType.QUERY;
        assertThat(types.subList(3 * single, types.size()))
                .containsExactly(
                        gtid,
                        zone,
                        rows,
                        rows,
                        commit,
                        gtid,
                        rows,
                        EventType.QUERY,
                        commit,
                        gtid,
                        zone,
                        rows,
                        rows,
                        commit);
        assertThat(relay.lastSentSeq()).isEqualTo(single + 5);
    }

    @Test
    void ddlWaitsUntilEarlierTransactionsAreApplied() throws Exception {
        openEpoch();
        write(1, gtidEvent(MariaDbGtidEvent.TRANSACTIONAL));
        write(2, gtidEvent(MariaDbGtidEvent.STANDALONE | MariaDbGtidEvent.DDL));
        write(3, gtidEvent(MariaDbGtidEvent.TRANSACTIONAL));
        write(4, gtidEvent(MariaDbGtidEvent.DDL));
        TestReplica replica = replica();
        replica.session().get(10, TimeUnit.SECONDS);
        replica.query("SET @master_heartbeat_period= 100000000"); // 100 ms
        replica.dump("");
        assertThat(List.of(replica.next(), replica.next(), replica.next())).containsExactly("rotate", "format", "list");
        assertThat(replica.next()).isEqualTo("event 162 46");
        assertThat(replica.next()).as("the replica still receives heartbeats").isEqualTo("heartbeat 46");
        assertThat(awaitedPositions.take()).isEqualTo("0-101-1");
        assertThat(relay.lastSentSeq()).isEqualTo(1);
        applied = "0-101-1";
        String message = replica.next();
        while (message.equals("heartbeat 46")) {
            message = replica.next();
        }
        assertThat(message).isEqualTo("event 162 88");
        assertThat(replica.next())
                .as("the relay does not wait for DDL to be applied")
                .isEqualTo("event 162 130");
        assertThat(relay.lastSentSeq()).isEqualTo(3);
        applied = "0-101-3";
        await("the last transaction to be sent", () -> relay.lastSentSeq() == 4);
        assertThat(awaitedPositions).doesNotContain("0-101-2");
    }

    @Test
    void reconnectClosesThePreviousConnection() throws Exception {
        openEpoch();
        TestReplica previous = replica();
        previous.session().get(10, TimeUnit.SECONDS);
        previous.dump("");
        assertThat(previous.next()).isEqualTo("rotate");
        TestReplica next = replica();
        next.session().get(10, TimeUnit.SECONDS);
        next.dump("");
        assertThat(next.next()).isEqualTo("rotate");
        String message = previous.next();
        while (!message.equals("closed")) {
            assertThat(message).isNotEqualTo("nothing");
            message = previous.next();
        }
        assertThat(relay.isStreaming()).isTrue();
    }

    @Test
    void appliesBackpressureWhenTheEngineStopsReading() throws Exception {
        openEpoch();
        for (int i = 1; i <= 40; i++) {
            write(i, 1_000_000);
        }
        TestReplica replica = replica();
        replica.session().get(10, TimeUnit.SECONDS);
        replica.dump("");
        assertThat(replica.next()).isEqualTo("rotate");
        replica.setAutoRead(false);
        long[] lastPoll = {-1, 0};
        await("the relay to stall", () -> {
            // consecutive polls without progress
            lastPoll[1] = relay.lastSentSeq() == lastPoll[0] ? lastPoll[1] + 1 : 0;
            lastPoll[0] = relay.lastSentSeq();
            return lastPoll[1] > 50;
        });
        assertThat(relay.lastSentSeq()).isLessThan(40);
        replica.setAutoRead(true);
        int events = 0;
        int files = 1;
        while (events < 40) {
            String message = replica.next();
            assertThat(message).isNotEqualTo("nothing").isNotEqualTo("closed");
            events += message.startsWith("event") ? 1 : 0;
            files += message.equals("rotate") ? 1 : 0;
        }
        assertThat(files).isGreaterThan(10); // 1 MB per file
        await("the last transaction to be sent", () -> relay.lastSentSeq() == 40);
    }
}
