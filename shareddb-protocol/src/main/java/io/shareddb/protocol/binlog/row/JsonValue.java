package io.shareddb.protocol.binlog.row;

import io.netty.buffer.ByteBuf;

/**
 * The value of a {@code JSON} column on MySQL.
 *
 * @param hasSqlTypes whether the document has a value that would get another type if MySQL parsed {@code text}, such as
 *     a decimal, a time or a binary string
 */
public record JsonValue(String text, boolean hasSqlTypes) {
    /** Reads MySQL's binary format. {@code value} stays the caller's. */
    public static JsonValue read(ByteBuf value) {
        return BinaryJson.read(value);
    }
}
