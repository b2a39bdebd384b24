package io.shareddb.protocol.packet;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.Payload;

/**
 * The server's request for the file of a {@code LOAD DATA LOCAL} statement. The client sends the file in any number of
 * packets, followed by an empty packet. The server then responds with an OK or an error.
 *
 * <pre>int&lt;1&gt; FB | rest: file name</pre>
 *
 * @param file the file name as given in the statement
 * @see "MySQL source documentation: LOCAL INFILE Request"
 */
public record LocalFileRequest(String file) implements Payload {
    /** The first byte of the payload. */
    public static final int HEADER = Fields.NULL;

    /** Decodes {@code payload}. The caller retains ownership of the buffer. */
    public static LocalFileRequest read(ByteBuf payload) {
        Fields.readHeader(payload, HEADER, "a local file request");
        return new LocalFileRequest(Fields.readRestString(payload));
    }

    @Override
    public void write(ByteBuf out) {
        out.writeByte(HEADER);
        ByteBufUtil.writeUtf8(out, file);
    }
}
