package io.shareddb.proxy.mysql.backend;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.protocol.wire.Packets;
import java.nio.charset.StandardCharsets;

/**
 * The commands that a node sends to the leader directly before another command, without waiting. The leader does not
 * answer them. If one fails, it sends one error and closes the connection, so no later command runs. Event loop only.
 *
 * <pre>
 * int&lt;1&gt; 0xe0 | a command
 * int&lt;1&gt; 0xe1 | a query | int&lt;1&gt; 0 | the value that the query must return
 * </pre>
 */
public final class Preamble {
    public static final int COMMAND = 0xe0;
    public static final int CHECK = 0xe1;

    private final ByteBuf packets = Unpooled.buffer();
    private final Capabilities capabilities;

    Preamble(Capabilities capabilities) {
        this.capabilities = capabilities;
    }

    /** Returns the command inside a {@link #COMMAND} packet. The result takes over the ownership of {@code packet}. */
    public static ByteBuf unwrap(ByteBuf packet) {
        ByteBuf command = packet.skipBytes(1).slice();
        return command.setIntLE(0, command.readableBytes() - Packets.HEADER_BYTES);
    }

    void addReset() {
        add(COMMAND, new byte[] {CommandCode.RESET_CONNECTION});
    }

    /** Adds a statement that commits nothing. Each character is sent as one byte. */
    public void addStatement(String sql) {
        ByteBuf query = InternalQuery.queryPacket(ByteBufAllocator.DEFAULT, sql, capabilities);
        add(COMMAND, ByteBufUtil.getBytes(query.skipBytes(Packets.HEADER_BYTES)));
        query.release();
    }

    public void addCheck(String sql, String expected) {
        add(CHECK, (sql + '\0' + expected).getBytes(StandardCharsets.UTF_8));
    }

    private void add(int code, byte[] body) {
        packets.writeIntLE(1 + body.length).writeByte(code).writeBytes(body);
    }

    /** Returns the packets, which are on the heap and need no release. */
    ByteBuf packets() {
        return packets;
    }
}
