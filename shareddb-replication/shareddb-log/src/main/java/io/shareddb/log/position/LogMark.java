package io.shareddb.log.position;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/**
 * A point in the log, with a digest of all entries up to it. Two logs that have diverged, for example after a return to
 * old disks, have different marks from then on. The digest detects accidents, and is not a signature.
 *
 * @param index the last entry that the digest covers, or 0 for the empty log
 */
public record LogMark(long index, long digest) {
    private static final long ODD_MULTIPLIER = 0x9e3779b97f4a7c15L;

    /** The relation of a mark to one node's log. */
    public enum Relation {
        CONTAINED,
        /** The log has other entries up to the mark's index. */
        DIVERGED,
        /** The log ends before the mark's index. */
        AHEAD,
        /** Retention has deleted the entries that would decide. */
        DROPPED
    }

    /** Parses the result of {@link #text}, or throws {@link IllegalArgumentException}. */
    public static LogMark parse(String text) {
        int separator = Math.max(0, text.indexOf('-'));
        return new LogMark(
                Long.parseLong(text.substring(0, separator)),
                Long.parseUnsignedLong(text.substring(separator + 1), 16));
    }

    /** Returns the index and the digest, in a form that sorts by the index. */
    public String text() {
        String digits = String.valueOf(index);
        return "0".repeat(18 - digits.length()) + digits + "-" + HexFormat.of().toHexDigits(digest);
    }

    /** Returns the digest after one more entry. Each step is a bijection, so equal entries preserve a difference. */
    public static long extend(long digest, ByteBuffer payload) {
        CRC32C checksum = new CRC32C();
        checksum.update(payload.duplicate());
        long mixed = (digest ^ (((payload.remaining() + 1L) << 32) | checksum.getValue())) * ODD_MULTIPLIER;
        return mixed ^ (mixed >>> 32);
    }
}
