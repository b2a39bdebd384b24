package io.shareddb.protocol.packet;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.protocol.wire.Fields;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A change of session state that a statement caused, as reported at the end of an {@link OkPacket}.
 *
 * <pre>int&lt;1&gt; type | length-encoded string: data in the format of the type</pre>
 *
 * @see <a href="https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_basic_ok_packet.html">manual</a>
 */
public sealed interface SessionChange {
    /**
     * Type 0: a system variable was set. MariaDB reports {@code last_gtid} in this way.
     *
     * <p>One entry on the wire may contain several variables. Each becomes a separate change.
     *
     * <pre>length-encoded string name | length-encoded string value, repeated</pre>
     */
    record SystemVariable(String name, String value) implements SessionChange {}

    /**
     * Type 1: the default database changed.
     *
     * @param name the new default database; empty if there is none
     */
    record Schema(String name) implements SessionChange {}

    /**
     * Type 2: the session has changed state that cannot move to another connection.
     *
     * @param changed {@code true} if the value is "1"
     */
    record StateChange(boolean changed) implements SessionChange {}

    /**
     * Type 3, MySQL only: the GTIDs of the committed transactions.
     *
     * <pre>int&lt;1&gt; encoding, 0 | length-encoded string</pre>
     *
     * @param text a GTID set, such as {@code 44db9d9b-e6ce-11f1-aaeb-02fc00000001:5}
     */
    record Gtids(String text) implements SessionChange {}

    /**
     * Type 4: the SQL that would start the open transaction on another connection.
     *
     * @param sql the statements; empty if there are none
     */
    record TransactionCharacteristics(String sql) implements SessionChange {}

    /**
     * Type 5: the state of the open transaction.
     *
     * @param letters eight flag characters; {@code ________} if no transaction is open
     */
    record TransactionState(String letters) implements SessionChange {
        private static final String NONE = "________";

        /** Returns whether a transaction is open or tables are locked. */
        public boolean isActive() {
            return !letters.equals(NONE);
        }
    }

    /** A change of an unknown type, which is preserved so that it can be forwarded. */
    record Other(int type, Bytes data) implements SessionChange {}

    /** Reads all changes in {@code block}. The caller retains ownership of the buffer. */
    static List<SessionChange> readAll(ByteBuf block) {
        List<SessionChange> changes = new ArrayList<>(2);
        while (block.isReadable()) {
            int type = Fields.readInt1(block);
            ByteBuf data = Fields.readLengthEncodedSlice(block);
            switch (type) {
                case 0 -> {
                    do {
                        changes.add(new SystemVariable(
                                Fields.readLengthEncodedString(data), Fields.readLengthEncodedString(data)));
                    } while (data.isReadable());
                }
                case 1 -> changes.add(new Schema(Fields.readLengthEncodedString(data)));
                case 2 ->
                    changes.add(new StateChange(
                            data.toString(StandardCharsets.UTF_8).equals("1")));
                case 3 -> {
                    Fields.skip(data, 1);
                    changes.add(new Gtids(Fields.readLengthEncodedString(data)));
                }
                case 4 -> changes.add(new TransactionCharacteristics(Fields.readLengthEncodedString(data)));
                case 5 -> changes.add(new TransactionState(Fields.readLengthEncodedString(data)));
                default -> changes.add(new Other(type, Bytes.of(data)));
            }
        }
        return List.copyOf(changes);
    }

    /** Appends the change as one entry. */
    default void write(ByteBuf out) {
        int typeIndex = out.writerIndex();
        int start = Fields.beginLengthEncoded(out.writeByte(0));
        int type = writeData(this, out);
        out.setByte(typeIndex, type);
        Fields.endLengthEncoded(out, start);
    }

    /**
     * Appends the data of {@code change} to {@code out} and returns the type code. The caller retains ownership of the
     * buffer.
     */
    private static int writeData(SessionChange change, ByteBuf out) {
        if (change instanceof SystemVariable variable) {
            Fields.writeLengthEncodedString(out, variable.name());
            Fields.writeLengthEncodedString(out, variable.value());
            return 0;
        }
        if (change instanceof Schema schema) {
            Fields.writeLengthEncodedString(out, schema.name());
            return 1;
        }
        if (change instanceof StateChange state) {
            out.writeByte(state.changed() ? '1' : '0');
            return 2;
        }
        if (change instanceof Gtids gtids) {
            out.writeByte(0);
            Fields.writeLengthEncodedString(out, gtids.text());
            return 3;
        }
        if (change instanceof TransactionCharacteristics characteristics) {
            Fields.writeLengthEncodedString(out, characteristics.sql());
            return 4;
        }
        if (change instanceof TransactionState state) {
            Fields.writeLengthEncodedString(out, state.letters());
            return 5;
        }
        Other other = (Other) change;
        other.data().write(out);
        return other.type();
    }
}
