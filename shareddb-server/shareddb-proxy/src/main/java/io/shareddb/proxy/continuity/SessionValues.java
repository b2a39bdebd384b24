package io.shareddb.proxy.continuity;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.CorruptedFrameException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The session state that a leader has read from its engine, and sends to the client's node. Immutable.
 *
 * <pre>
 * values: entry*, up to the end of the enclosing message
 * entry:  text kind | int8 1 with a value, 0 for NULL | text name | [ text value ]
 * text:   uint32 length in bytes, big endian | UTF-8
 * </pre>
 *
 * <p>Each family limits the size of its enclosing message. The reader checks each length against that message before
 * it allocates memory.
 *
 * @param entries the values, in the order in which the receiver applies them
 */
public record SessionValues(List<Entry> entries) {
    public static final SessionValues NONE = new SessionValues(List.of());

    /**
     * One value of a session.
     *
     * @param kind the name of a constant in the family's enum, which gives the other components their meaning
     * @param value null for SQL's NULL
     */
    public record Entry(String kind, String name, @Nullable String value) {
        public int encodedBytes() {
            return textBytes(kind) + Byte.BYTES + textBytes(name) + (value == null ? 0 : textBytes(value));
        }

        private static Entry read(ByteBuf in) {
            String kind = readText(in);
            require(in, Byte.BYTES);
            boolean hasValue = in.readBoolean();
            return new Entry(kind, readText(in), hasValue ? readText(in) : null);
        }

        private void write(ByteBuf out) {
            writeText(out, kind);
            out.writeBoolean(value != null);
            writeText(out, name);
            if (value != null) {
                writeText(out, value);
            }
        }
    }

    public SessionValues {
        entries = List.copyOf(entries);
    }

    public boolean isEmpty() {
        return entries.isEmpty();
    }

    public long encodedBytes() {
        return entries.stream().mapToLong(Entry::encodedBytes).sum();
    }

    /**
     * Reads the rest of {@code in}, which stays the caller's.
     *
     * @throws CorruptedFrameException if the bytes end within an entry
     */
    public static SessionValues read(ByteBuf in) {
        List<Entry> entries = new ArrayList<>();
        while (in.isReadable()) {
            entries.add(Entry.read(in));
        }
        return new SessionValues(entries);
    }

    /** Appends the values to {@code out}, which stays the caller's. */
    public void write(ByteBuf out) {
        entries.forEach(entry -> entry.write(out));
    }

    private static int textBytes(String text) {
        return Integer.BYTES + ByteBufUtil.utf8Bytes(text);
    }

    private static String readText(ByteBuf in) {
        require(in, Integer.BYTES);
        long length = in.readUnsignedInt();
        require(in, length);
        return in.readCharSequence((int) length, UTF_8).toString();
    }

    private static void writeText(ByteBuf out, String text) {
        out.writeInt(ByteBufUtil.utf8Bytes(text)).writeCharSequence(text, UTF_8);
    }

    private static void require(ByteBuf in, long bytes) {
        if (in.readableBytes() < bytes) {
            throw new CorruptedFrameException(
                    "cannot read a session value: " + in.readableBytes() + " bytes remain (need " + bytes + ")");
        }
    }
}
