package io.shareddb.protocol.relay;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.command.ComQuery;
import io.shareddb.protocol.wire.MalformedPacketException;
import io.shareddb.protocol.wire.Packets;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Reads and replaces the statement text of a {@code COM_QUERY} or {@code COM_STMT_PREPARE} packet. Stateless. */
public final class StatementText {
    private StatementText() {}

    /**
     * Returns the statement, with one character for each byte.
     *
     * @param packet the complete packet or a prefix of it; the caller retains ownership
     * @param offset the offset of the command byte from the reader index
     * @param capabilities the capabilities negotiated with the client
     * @return the statement, or empty if the query attributes before it are malformed or incomplete
     */
    public static Optional<String> of(ByteBuf packet, int offset, Capabilities capabilities) {
        int start = packet.readerIndex() + offset;
        if (!capabilities.has(Capability.QUERY_ATTRIBUTES)) {
            return Optional.of(text(packet, start + 1));
        }
        try {
            ByteBuf body = packet.slice(start, packet.writerIndex() - start);
            return Optional.of(ComQuery.statement(body, capabilities).toString(StandardCharsets.ISO_8859_1));
        } catch (MalformedPacketException e) {
            return Optional.empty();
        }
    }

    /**
     * Replaces the statement of a command.
     *
     * @param packet the complete packet, including its header; this method takes ownership
     * @param original the statement that {@link #of} returned for the packet
     * @return a packet that the caller owns; {@code packet} itself if the statement is unchanged
     */
    public static ByteBuf replace(ByteBuf packet, String original, String replacement) {
        if (original.equals(replacement)) {
            return packet;
        }
        int prefixBytes = packet.readableBytes() - original.length();
        ByteBuf changed = packet.alloc().buffer(prefixBytes + replacement.length());
        changed.writeBytes(packet, packet.readerIndex(), prefixBytes);
        changed.writeBytes(replacement.getBytes(StandardCharsets.ISO_8859_1));
        changed.setMediumLE(0, changed.readableBytes() - Packets.HEADER_BYTES);
        packet.release();
        return changed;
    }

    private static String text(ByteBuf packet, int start) {
        return packet.toString(start, packet.writerIndex() - start, StandardCharsets.ISO_8859_1);
    }
}
