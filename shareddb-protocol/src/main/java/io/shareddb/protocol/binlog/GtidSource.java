package io.shareddb.protocol.binlog;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.wire.Fields;
import java.util.Locale;
import java.util.UUID;

/**
 * The origin of a MySQL GTID: an engine and an optional tag chosen by the client. Sources sort in the same order as in
 * MySQL.
 *
 * @param uuid the engine's {@code @@server_uuid}
 * @param tag up to 32 lower-case letters, digits and underscores; empty if there is no tag
 */
public record GtidSource(UUID uuid, String tag) implements Comparable<GtidSource> {
    static final int MAX_TAG_LENGTH = 32;

    public GtidSource {
        if (!isValidTag(tag)) {
            throw new IllegalArgumentException(
                    "tag: '" + tag + "' (expected: up to 32 characters of a-z, 0-9 and _, not starting with a digit)");
        }
    }

    /**
     * Parses a UUID and a tag, ignoring case.
     *
     * @throws IllegalArgumentException if either is malformed
     */
    public static GtidSource of(String uuid, String tag) {
        String trimmed = uuid.trim();
        if (trimmed.length() != 36) { // UUID.fromString also accepts shorter strings.
            throw new IllegalArgumentException("uuid: '" + uuid + "' (expected: 36 characters)");
        }
        return new GtidSource(UUID.fromString(trimmed), tag.trim().toLowerCase(Locale.ROOT));
    }

    static boolean isValidTag(String text) {
        if (text.length() > MAX_TAG_LENGTH || (!text.isEmpty() && Character.isDigit(text.charAt(0)))) {
            return false;
        }
        return text.chars().allMatch(c -> (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_');
    }

    static UUID readUuid(ByteBuf in) {
        Fields.require(in, 16);
        return new UUID(in.readLong(), in.readLong());
    }

    static void writeUuid(UUID uuid, ByteBuf out) {
        out.writeLong(uuid.getMostSignificantBits()).writeLong(uuid.getLeastSignificantBits());
    }

    @Override
    public int compareTo(GtidSource other) {
        int order = Long.compareUnsigned(uuid.getMostSignificantBits(), other.uuid.getMostSignificantBits());
        if (order == 0) {
            order = Long.compareUnsigned(uuid.getLeastSignificantBits(), other.uuid.getLeastSignificantBits());
        }
        return order == 0 ? tag.compareTo(other.tag) : order;
    }

    @Override
    public String toString() {
        return tag.isEmpty() ? uuid.toString() : uuid + ":" + tag;
    }
}
