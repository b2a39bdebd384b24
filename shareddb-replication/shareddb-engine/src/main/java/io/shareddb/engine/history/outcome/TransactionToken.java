package io.shareddb.engine.history.outcome;

import io.shareddb.engine.history.changes.CommitMarker;
import io.shareddb.log.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * Identifies a transaction before it is committed.
 *
 * @param epoch the epoch in which the token was issued
 * @param afterSeq the last sequence number of the history at that time
 * @param marker a random marker
 * @param checksum covers the other components and the epoch's leader, so that a damaged or foreign token is not
 *     reported as rolled back
 */
public record TransactionToken(long epoch, long afterSeq, CommitMarker marker, int checksum) {
    private static final Pattern FORMAT = Pattern.compile("(\\d{1,18})-(\\d{1,18})-([0-9a-f]{32})-([0-9a-f]{8})");

    static TransactionToken of(NodeId leader, long epoch, long afterSeq, CommitMarker marker) {
        CRC32C checksum = new CRC32C();
        checksum.update(
                (leader.value() + "-" + epoch + "-" + afterSeq + "-" + marker.id()).getBytes(StandardCharsets.UTF_8));
        return new TransactionToken(epoch, afterSeq, marker, (int) checksum.getValue());
    }

    /** Parses a token. Returns empty if {@code text} is malformed. */
    public static Optional<TransactionToken> parse(String text) {
        Matcher matcher = FORMAT.matcher(text);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        return Optional.of(new TransactionToken(
                Long.parseLong(matcher.group(1)),
                Long.parseLong(matcher.group(2)),
                new CommitMarker(matcher.group(3)),
                HexFormat.fromHexDigits(matcher.group(4))));
    }

    boolean isIssuedBy(NodeId leader) {
        return equals(of(leader, epoch, afterSeq, marker));
    }

    /** Returns the token in the form that clients receive. */
    public String text() {
        return epoch + "-" + afterSeq + "-" + marker.id() + "-" + HexFormat.of().toHexDigits(checksum);
    }
}
