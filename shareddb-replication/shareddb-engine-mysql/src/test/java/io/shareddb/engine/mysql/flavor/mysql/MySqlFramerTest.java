package io.shareddb.engine.mysql.flavor.mysql;

import static io.shareddb.engine.mysql.flavor.TransactionFramer.EventRole.BEGIN;
import static io.shareddb.engine.mysql.flavor.TransactionFramer.EventRole.END;
import static io.shareddb.engine.mysql.flavor.TransactionFramer.EventRole.FORMAT;
import static io.shareddb.engine.mysql.flavor.TransactionFramer.EventRole.PART;
import static io.shareddb.engine.mysql.flavor.TransactionFramer.EventRole.ROTATE;
import static io.shareddb.engine.mysql.flavor.TransactionFramer.EventRole.SKIP;
import static io.shareddb.engine.mysql.flavor.TransactionFramer.EventRole.START;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.flavor.TransactionFramer.EventRole;
import io.shareddb.engine.mysql.flavor.mysql.MySqlCaptureDialect.MySqlFramer;
import io.shareddb.protocol.binlog.EventHeader;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class MySqlFramerTest {
    /**
     * A GTID event recorded from MySQL 9.7, without its checksum. It starts an INSERT transaction of 277 bytes with the
     * GTID 16cd9db7-e6d2-11f1-87aa-02fc00000001:28.
     */
    private static final String GTID_EVENT = "c288036b 21 66000000 4f000000 4ce69f01 0000" // The header; 79 bytes.
            + "00 16cd9db7e6d211f187aa02fc00000001 1c00000000000000 02 0100000000000000 1a00000000000000"
            + "da4783ade66006 fc1501 50620100";

    private static final String UUID = "16cd9db7-e6d2-11f1-87aa-02fc00000001";

    private final MySqlFramer framer = new MySqlFramer(MySqlPosition.parse(UUID + ":1-27"));

    private static ByteBuf hex(String text) {
        return Unpooled.wrappedBuffer(HexFormat.of().parseHex(text.replace(" ", "")));
    }

    private static ByteBuf event(int type, int length) {
        ByteBuf event = Unpooled.buffer();
        new EventHeader(1, type, 1, length, 0, 0).write(event);
        return event.writeZero(length - EventHeader.BYTES - 4);
    }

    private EventRole next(ByteBuf event) {
        return framer.next(EventHeader.peek(event), event);
    }

    @Test
    void transactionEndsAtDeclaredLength() {
        assertThat(next(hex(GTID_EVENT))).isEqualTo(BEGIN);
        assertThat(framer.gtid().text()).isEqualTo(UUID + ":28");
        assertThat(next(event(2, 75))).isEqualTo(PART); // The text of a QUERY is irrelevant.
        assertThat(next(event(16, 40))).isEqualTo(PART); // An XID does not end the transaction.
        assertThat(next(event(27, 50))).isEqualTo(SKIP); // A heartbeat is not part of the transaction.
        assertThat(next(event(30, 83))).isEqualTo(END);
    }

    @Test
    void compressedTransactionIsOneEvent() {
        assertThat(next(hex(GTID_EVENT))).isEqualTo(BEGIN);
        assertThat(next(event(40, 198))).isEqualTo(END);
    }

    @Test
    void otherEventsAreNotPartOfTransactions() {
        assertThat(next(event(4, 50))).isEqualTo(ROTATE);
        assertThat(next(event(15, 122))).isEqualTo(FORMAT);
        assertThat(next(event(35, 60))).isEqualTo(SKIP);
        assertThat(next(event(3, 30))).isEqualTo(SKIP);
    }

    /**
     * The heartbeat gives the binlog offset of the requested start position. Acknowledging that offset releases a
     * commit whose acknowledgement was lost.
     */
    @Test
    void heartbeatBetweenTransactionsMayBeAcknowledged() {
        assertThat(next(event(27, 50))).isEqualTo(START);
    }

    @Test
    void invalidEventsAreRejected() {
        assertRejected(event(30, 60), "outside of any transaction");
        assertRejected(event(26, 60), "incident");
        assertRejected(event(34, 70), "gtid_mode=ON");
        assertRejected(event(33, 25), "cannot be read");
        assertThat(next(hex(GTID_EVENT))).isEqualTo(BEGIN);
        assertRejected(event(30, 199), "1 bytes beyond the end");
        assertRejected(event(4, 50), "has no end");
        assertRejected(hex(GTID_EVENT), "has no end");
        assertThat(next(event(30, 198))).isEqualTo(END);
        assertRejected(hex(GTID_EVENT), UUID + ":28 occurs twice");
    }

    private void assertRejected(ByteBuf event, String message) {
        assertThatThrownBy(() -> next(event))
                .isInstanceOf(EngineException.class)
                .hasMessageContaining(message);
    }
}
