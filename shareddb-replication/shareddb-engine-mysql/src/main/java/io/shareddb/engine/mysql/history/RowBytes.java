package io.shareddb.engine.mysql.history;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.protocol.binlog.row.RowValue;
import io.shareddb.protocol.wire.Bytes;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the values of a row as one compact key of a map. Logged and queried values have the same encoding only if
 * they are equal. Not thread-safe.
 */
final class RowBytes {
    // Each value starts with one of these tags.
    private static final int NULL = 0;
    private static final int ABSENT = 1;
    private static final int NUMBER = 2;
    private static final int STRING = 3;

    private final ByteBuf encoded = Unpooled.buffer();

    /** Encodes the given columns of a logged row. */
    Bytes of(List<@Nullable Object> row, List<Integer> columns) {
        for (int column : columns) {
            switch (row.get(column)) {
                case null -> addString(null);
                case LosslessRowChange.Text text -> addString(text.bytes().toByteArray());
                case Bytes bytes -> addString(bytes.toByteArray());
                case Float number -> addFloatingPoint(number.doubleValue());
                case Double number -> addFloatingPoint(number);
                case BigDecimal number -> addNumber(utf8(number.toPlainString()));
                case Number number -> addNumber(utf8(number.toString()));
                case Object value when RowValue.ABSENT.equals(value) -> encoded.writeByte(ABSENT);
                case Object value -> addString(utf8(value.toString()));
            }
        }
        return finish();
    }

    void addString(byte @Nullable [] value) {
        add(STRING, value);
    }

    /** Adds an integer or a decimal in its text form. */
    void addNumber(byte @Nullable [] digits) {
        add(NUMBER, digits);
    }

    void addFloatingPoint(@Nullable Double value) {
        addNumber(value == null ? null : utf8(value.toString()));
    }

    /** Returns the values that were added since the last row. */
    Bytes finish() {
        Bytes row = Bytes.of(encoded);
        encoded.clear();
        return row;
    }

    private void add(int tag, byte @Nullable [] value) {
        if (value == null) {
            encoded.writeByte(NULL);
        } else {
            encoded.writeByte(tag).writeInt(value.length).writeBytes(value);
        }
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
