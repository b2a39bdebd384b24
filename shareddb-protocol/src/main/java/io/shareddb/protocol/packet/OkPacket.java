package io.shareddb.protocol.packet;

import static io.shareddb.protocol.capability.StatusFlag.SESSION_STATE_CHANGED;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.capability.ServerStatus;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.MalformedPacketException;
import io.shareddb.protocol.wire.Payload;
import java.util.List;

/**
 * A success response.
 *
 * <pre>
 * int&lt;1&gt; 00, or FE at the end of a result set
 * length-encoded int: affected rows | length-encoded int: last insert id
 * int&lt;2&gt; status | int&lt;2&gt; warnings
 * [ length-encoded string: info
 *   with SESSION_TRACK, if status has 4000: length-encoded string: session changes ]
 * </pre>
 *
 * <p>An empty info is omitted unless session changes follow. According to the manual, the info has no length prefix
 * without SESSION_TRACK, but both MySQL and MariaDB send one.
 *
 * @param endOfRows whether the header is FE instead of 00, which terminates a result set under DEPRECATE_EOF
 * @param affectedRows 64 bits, unsigned
 * @param lastInsertId 64 bits, unsigned
 * @param warnings 0 to 65535
 * @param info a message such as {@code Rows matched: 1 Changed: 1 Warnings: 0}; may be empty
 * @param changes the session changes, written only if the status has SESSION_STATE_CHANGED and {@code sessionTrack} is
 *     set
 * @param sessionTrack whether the connection uses SESSION_TRACK, which changes the format of the fields after the
 *     warnings
 * @see <a href="https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_basic_ok_packet.html">manual</a>
 */
public record OkPacket(
        boolean endOfRows,
        long affectedRows,
        long lastInsertId,
        ServerStatus status,
        int warnings,
        String info,
        List<SessionChange> changes,
        boolean sessionTrack)
        implements Payload {
    /** The first byte of the payload. */
    public static final int HEADER = 0;

    private static final int MIN_BYTES = 7;

    public OkPacket {
        if (warnings >>> 16 != 0) {
            throw new IllegalArgumentException("warnings: " + warnings + " (expected: 0 to 65535)");
        }
        changes = List.copyOf(changes);
    }

    /** Returns an OK packet that carries only a status. */
    public static OkPacket of(ServerStatus status) {
        return new OkPacket(false, 0, 0, status, 0, "", List.of(), false);
    }

    /**
     * Decodes {@code payload} for a connection with {@code capabilities}. The caller retains ownership of the buffer.
     */
    public static OkPacket read(ByteBuf payload, Capabilities capabilities) {
        int header = Fields.readInt1(payload);
        if (header != HEADER && header != EofPacket.HEADER) {
            throw new MalformedPacketException("not an OK packet: starts with 0x" + Integer.toHexString(header));
        }
        long affectedRows = Fields.readLengthEncodedInt(payload);
        long lastInsertId = Fields.readLengthEncodedInt(payload);
        ServerStatus status = new ServerStatus(Fields.readInt2(payload));
        int warnings = Fields.readInt2(payload);
        String info = "";
        List<SessionChange> changes = List.of();
        boolean sessionTrack = capabilities.has(Capability.SESSION_TRACK);
        if (!sessionTrack) {
            info = payload.isReadable() ? Fields.readLengthEncodedString(payload) : "";
        } else if (payload.isReadable()) {
            info = Fields.readLengthEncodedString(payload);
            if (status.has(SESSION_STATE_CHANGED) && payload.isReadable()) {
                changes = SessionChange.readAll(Fields.readLengthEncodedSlice(payload));
            }
        }
        return new OkPacket(
                header == EofPacket.HEADER, affectedRows, lastInsertId, status, warnings, info, changes, sessionTrack);
    }

    /**
     * Decodes the terminator of a result set. This is either an OK packet with header FE or an EOF packet, which has
     * only a status and a warning count. The caller retains ownership of {@code payload}.
     */
    public static OkPacket readEnd(ByteBuf payload, Capabilities capabilities) {
        if (!isEof(payload)) {
            return read(payload, capabilities);
        }
        EofPacket eof = EofPacket.read(payload);
        return new OkPacket(true, 0, 0, eof.status(), eof.warnings(), "", List.of(), false);
    }

    /**
     * Returns whether {@code payload} is an EOF packet, which is shorter than any OK packet. The buffer is neither
     * consumed nor released.
     */
    static boolean isEof(ByteBuf payload) {
        return EofPacket.matches(payload) && payload.readableBytes() < MIN_BYTES;
    }

    /** Returns a copy with the given info message. */
    public OkPacket withInfo(String text) {
        return new OkPacket(endOfRows, affectedRows, lastInsertId, status, warnings, text, changes, sessionTrack);
    }

    /** Returns a copy with other status flags. */
    public OkPacket withStatus(ServerStatus flags) {
        return new OkPacket(endOfRows, affectedRows, lastInsertId, flags, warnings, info, changes, sessionTrack);
    }

    /**
     * Returns a copy for a connection with {@code capabilities}. Without SESSION_TRACK, the copy has no session
     * changes.
     */
    public OkPacket forCapabilities(Capabilities capabilities) {
        boolean track = capabilities.has(Capability.SESSION_TRACK);
        return new OkPacket(
                endOfRows,
                affectedRows,
                lastInsertId,
                track ? status : status.without(SESSION_STATE_CHANGED),
                warnings,
                info,
                track ? changes : List.of(),
                track);
    }

    @Override
    public void write(ByteBuf out) {
        out.writeByte(endOfRows ? EofPacket.HEADER : HEADER);
        Fields.writeLengthEncodedInt(out, affectedRows);
        Fields.writeLengthEncodedInt(out, lastInsertId);
        out.writeShortLE(status.bits()).writeShortLE(warnings);
        if (sessionTrack && status.has(SESSION_STATE_CHANGED)) {
            Fields.writeLengthEncodedString(out, info);
            writeChanges(out);
        } else if (!info.isEmpty()) {
            Fields.writeLengthEncodedString(out, info);
        }
    }

    private void writeChanges(ByteBuf out) {
        int start = Fields.beginLengthEncoded(out);
        for (SessionChange change : changes) {
            change.write(out);
        }
        Fields.endLengthEncoded(out, start);
    }
}
