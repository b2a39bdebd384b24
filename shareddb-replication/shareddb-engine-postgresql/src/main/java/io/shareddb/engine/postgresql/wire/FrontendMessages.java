package io.shareddb.engine.postgresql.wire;

import io.netty.buffer.ByteBuf;

/** The types of the messages that a client sends, and writers that return the buffer they append to. Stateless. */
public final class FrontendMessages {
    public static final byte BIND = 'B';
    public static final byte CLOSE = 'C';
    public static final byte COPY_DATA = 'd';
    public static final byte COPY_DONE = 'c';
    public static final byte COPY_FAIL = 'f';
    public static final byte DESCRIBE = 'D';
    public static final byte EXECUTE = 'E';
    public static final byte FLUSH = 'H';
    public static final byte FUNCTION_CALL = 'F';
    public static final byte PARSE = 'P';
    public static final byte PASSWORD = 'p';
    public static final byte QUERY = 'Q';
    public static final byte SYNC = 'S';
    public static final byte TERMINATE = 'X';

    private FrontendMessages() {}

    public static ByteBuf query(ByteBuf out, String sql) {
        return MessageWriter.begin(out, QUERY).string(sql).end();
    }
}
