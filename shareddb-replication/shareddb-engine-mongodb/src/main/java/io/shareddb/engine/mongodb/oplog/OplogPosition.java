package io.shareddb.engine.mongodb.oplog;

import io.shareddb.log.position.EnginePosition;
import io.shareddb.log.position.TransactionId;
import io.shareddb.log.position.WriteOrder;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonTimestamp;

/**
 * A captured oplog entry, and the position after it. The text is {@code chain-term-seconds.increment}. Immutable.
 *
 * @param chain the number of the gapless run of entries, from 1; a replay must not cross into another chain
 * @param term the replica set's election term, or 0 for the entry that initiated the set
 */
public record OplogPosition(long chain, long term, BsonTimestamp timestamp) implements EnginePosition, TransactionId {
    /** The position before the first entry, whose text is empty. */
    public static final OplogPosition START = new OplogPosition(0, 0, new BsonTimestamp());

    /** The chain that begins with the empty replica set. A history that lacks this beginning skips the number. */
    static final long INITIAL_CHAIN = 1;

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
        int term = text.indexOf('-') + 1;
        int seconds = text.indexOf('-', term) + 1;
        int increment = text.indexOf('.', seconds) + 1;
        if (seconds == 0 || increment == 0) {
            throw new IllegalArgumentException("oplog position: " + text + " (expected: chain-term-seconds.increment)");
        }
        return new OplogPosition(
                Long.parseLong(text, 0, term - 1, 10),
                Long.parseLong(text, term, seconds - 1, 10),
                new BsonTimestamp(
                        Integer.parseUnsignedInt(text, seconds, increment - 1, 10),
                        Integer.parseUnsignedInt(text, increment, text.length(), 10)));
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
    public boolean leadsTo(EnginePosition later) {
        return later instanceof OplogPosition other && other.chain == Math.max(chain, INITIAL_CHAIN);
    }

    @Override
    public WriteOrder writeOrder() {
        return new WriteOrder(term, timestamp.getValue());
    }

    @Override
    public EnginePosition plus(TransactionId id) {
        return (OplogPosition) id;
    }
}
