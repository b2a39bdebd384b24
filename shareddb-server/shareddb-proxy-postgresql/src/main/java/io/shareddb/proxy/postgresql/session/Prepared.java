package io.shareddb.proxy.postgresql.session;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.postgresql.wire.Fields;
import io.shareddb.proxy.postgresql.link.Frame;
import io.shareddb.proxy.postgresql.link.Link;
import io.shareddb.proxy.postgresql.sql.SqlStatement;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** A statement that the client has prepared with {@code Parse}. Event loop only. */
final class Prepared {
    private static final int OVERHEAD_BYTES = 400;
    private static final int COLUMN_ORIGIN_BYTES = 6;
    private static final int COLUMN_BYTES = 18;

    private final SqlStatement sql;
    private final int heapBytes;
    private @Nullable ByteBuf parseBody; // on the heap
    private OptionalLong resultType = OptionalLong.empty();

    Prepared(Request parse) {
        this.sql = requireNonNull(parse.sql());
        // Clients rarely reuse the unnamed statement, and never close it.
        boolean kept = !"".equals(parse.preparedName()) || parse.bodyBytes() <= Link.HEAD_BYTES;
        this.parseBody = kept ? parse.body() : null;
        this.heapBytes = OVERHEAD_BYTES + sql.heapBytes() + (kept ? parse.bodyBytes() : 0);
    }

    SqlStatement sql() {
        return sql;
    }

    /** Returns the body of the {@code Parse}, or null if the statement was too long to keep. */
    @Nullable
    ByteBuf parseBody() {
        return parseBody;
    }

    int heapBytes() {
        return heapBytes;
    }

    /** Makes later backends use the parameter types of the first one, for which the client encodes its values. */
    void fixParameterTypes(Frame description) {
        if (parseBody != null
                && resultType.isEmpty()
                && description.isWhole()
                && Fields.int16(description.body()) > 0) {
            ByteBuf fields = parseBody.duplicate();
            Fields.stringBytes(fields); // the name
            Fields.stringBytes(fields); // the text
            parseBody = Unpooled.copiedBuffer(parseBody.slice(0, fields.readerIndex()), description.body());
        }
    }

    /** Returns whether a {@code RowDescription} or {@code NoData} has the same column types as the first one. */
    boolean checkResultType(Frame description) {
        ByteBuf body = description.body();
        long hash = body.isReadable() ? Fields.int16(body) : 0;
        for (int name = body.bytesBefore((byte) 0);
                name >= 0 && name + COLUMN_BYTES < body.readableBytes();
                name = body.bytesBefore((byte) 0)) {
            hash = 31 * hash + ByteBufUtil.hashCode(Fields.stringBytes(body));
            hash = 31 * hash + ByteBufUtil.hashCode(body.readSlice(COLUMN_BYTES).skipBytes(COLUMN_ORIGIN_BYTES));
        }
        resultType = OptionalLong.of(resultType.orElse(hash));
        return resultType.getAsLong() == hash;
    }
}
