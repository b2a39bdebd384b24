package io.shareddb.engine.mongodb.oplog;

import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.TransactionId;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonTimestamp;

/**
 * An archived oplog entry, and the position after it. The text is {@code chain-term-seconds.increment}. Immutable.
 *
 * @param chain the number of the gapless run of entries, from 1; a replay must not cross into another chain
 * @param term the replica set's election term, or 0 for the entry that initiated the set
 */
public record OplogPosition(long chain, long term, BsonTimestamp timestamp) implements EnginePosition, TransactionId {
    /** The position before the first entry, whose text is empty. */
    public static final OplogPosition START = new OplogPosition(0, 0, new BsonTimestamp());

    private static final Pattern TEXT = Pattern.compile("(\\d+)-(\\d+)-(\\d+)\\.(\\d+)");

    /** Returns the position of an oplog entry or an optime. */
    public static OplogPosition of(long chain, BsonDocument entry) {
        return new OplogPosition(
                chain, Math.max(0, entry.getNumber("t", new BsonInt32(0)).longValue()), entry.getTimestamp("ts"));
    }

    /** Parses {@link #text}, and throws {@link IllegalArgumentException} if it is malformed. */
    public static OplogPosition parse(String text) {
        if (text.isEmpty()) {
            return START;
        }
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("oplog position: " + text + " (expected: chain-term-seconds.increment)");
        }
        return new OplogPosition(
                Long.parseLong(parts.group(1)),
                Long.parseLong(parts.group(2)),
                new BsonTimestamp(Integer.parseUnsignedInt(parts.group(3)), Integer.parseUnsignedInt(parts.group(4))));
    }

    @Override
    public String text() {
        return chain == 0
                ? ""
                : chain + "-" + term + "-" + Integer.toUnsignedLong(timestamp.getTime()) + "."
                        + Integer.toUnsignedLong(timestamp.getInc());
    }

    @Override
    public boolean contains(TransactionId id) {
        OplogPosition other = (OplogPosition) id;
        return chain == other.chain ? timestamp.compareTo(other.timestamp) >= 0 : chain > other.chain;
    }

    @Override
    public EnginePosition plus(TransactionId id) {
        return (OplogPosition) id;
    }
}
