package io.shareddb.engine.mongodb.wire;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.bson.BsonBinaryWriter;
import org.bson.BsonDocument;
import org.bson.RawBsonDocument;
import org.bson.codecs.BsonDocumentCodec;
import org.bson.codecs.EncoderContext;
import org.bson.io.BasicOutputBuffer;
import org.bson.io.BsonOutput;

/**
 * One complete message. Numbers are little endian. Not thread-safe.
 *
 * <pre>
 * header:   int32 length | int32 id | int32 id of the request | int32 operation
 * OP_MSG:   int32 flags | { 0x00 body, or 0x01 int32 length, cstring name, documents } | optional CRC-32C
 * OP_QUERY: int32 flags | cstring namespace | int32 skip | int32 limit | body | optional projection
 * OP_REPLY: int32 flags | int64 cursor | int32 offset | int32 count | body
 * </pre>
 *
 * @see <a href="https://www.mongodb.com/docs/manual/reference/mongodb-wire-protocol/">Wire protocol</a>
 */
public final class Message {
    public static final int HEADER_BYTES = 16;
    public static final int MAX_BYTES = 48_000_000;

    private static final int OP_REPLY = 1;
    private static final int OP_QUERY = 2004;
    private static final int OP_MSG = 2013;
    private static final int CHECKSUM_PRESENT = 1;
    private static final int MORE_TO_COME = 2;
    private static final int REQUIRED_FLAGS = 0xffff;
    private static final int SECTIONS_OFFSET = HEADER_BYTES + 4;
    private static final int REPLY_BODY_OFFSET = HEADER_BYTES + 20;
    private static final int MIN_BYTES = SECTIONS_OFFSET + 6;
    private static final int MAX_SEQUENCES = 2;

    /** The engine merges a sequence into the body, so other names could hide a field from the proxy. */
    private static final Set<String> SEQUENCE_NAMES = Set.of("documents", "updates", "deletes", "ops", "nsInfo");

    private record Sequence(String name, int start, int end) {}

    /**
     * The properties of a request that determine the form of its reply.
     *
     * @param legacy whether the request is an {@code OP_QUERY}
     * @param expectsReply false for an unacknowledged write
     */
    public record Envelope(int id, boolean legacy, boolean expectsReply) {
        /** Reads the first {@link Message#HEADER_BYTES} of a request that may be malformed. */
        public static Envelope ofHeader(byte[] header) {
            return new Envelope(BsonCursor.int32(header, 4), BsonCursor.int32(header, 12) == OP_QUERY, true);
        }

        public Message reply(BsonDocument body) {
            return encode(id, legacy, body);
        }
    }

    private final byte[] bytes;
    private final List<Sequence> sequences = new ArrayList<>();
    private final BsonCursor body;

    private Message(byte[] bytes, int legacyOperation) {
        this.bytes = bytes;
        if (checkLength(bytes.length, MAX_BYTES) != length()) {
            throw new MalformedMessageException("message length: " + length() + " (expected: " + bytes.length + ")");
        }
        int operation = BsonCursor.int32(bytes, 12);
        if (operation == OP_MSG) {
            normalizeFlags();
            body = readSections();
        } else if (operation == legacyOperation) {
            body = operation == OP_QUERY ? readQuery() : new BsonCursor(bytes, REPLY_BODY_OFFSET, length());
        } else {
            throw new MalformedMessageException("operation: " + operation + " (expected: uncompressed OP_MSG)");
        }
    }

    /**
     * Takes over the bytes of an {@code OP_MSG} or {@code OP_QUERY}. Verifies and removes a checksum, and clears the
     * flag {@code exhaustAllowed}, so that the engine sends at most one reply.
     *
     * @throws MalformedMessageException if the framing is invalid
     */
    public static Message readRequest(byte[] bytes) {
        return new Message(bytes, OP_QUERY);
    }

    /** Takes over the bytes of an {@code OP_MSG} or {@code OP_REPLY}, like {@link #readRequest}. */
    public static Message readReply(byte[] bytes) {
        return new Message(bytes, OP_REPLY);
    }

    /** Encodes a command, which must have the field {@code $db}. */
    public static Message request(BsonDocument command) {
        return encode(0, false, command);
    }

    /** Returns {@code length} if a message may have it, and throws {@link MalformedMessageException} otherwise. */
    public static int checkLength(int length, long maxBytes) {
        if (length < MIN_BYTES || length > maxBytes) {
            throw new MalformedMessageException(
                    "message length: " + length + " (expected: " + MIN_BYTES + " to " + maxBytes + ")");
        }
        return length;
    }

    private static Message encode(int requestId, boolean legacy, BsonDocument body) {
        ByteBuffer document = new RawBsonDocument(body, new BsonDocumentCodec())
                .getByteBuffer()
                .asNIO();
        int offset = legacy ? REPLY_BODY_OFFSET : SECTIONS_OFFSET + 1;
        byte[] bytes = new byte[offset + document.remaining()];
        ByteBuffer out = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        out.putInt(bytes.length).putInt(0).putInt(requestId).putInt(legacy ? OP_REPLY : OP_MSG);
        if (legacy) {
            out.putInt(offset - Integer.BYTES, 1);
        }
        out.position(offset).put(document);
        return readReply(bytes);
    }

    private void normalizeFlags() {
        int flags = BsonCursor.int32(bytes, HEADER_BYTES);
        if ((flags & ~MORE_TO_COME) == 0) {
            return;
        }
        if ((flags & REQUIRED_FLAGS & ~(CHECKSUM_PRESENT | MORE_TO_COME)) != 0) {
            throw new MalformedMessageException("unknown required flags in 0x" + Integer.toHexString(flags));
        }
        int length = length();
        if ((flags & CHECKSUM_PRESENT) != 0) {
            length -= Integer.BYTES;
            CRC32C checksum = new CRC32C();
            checksum.update(bytes, 0, length);
            if ((int) checksum.getValue() != BsonCursor.int32(bytes, length)) {
                throw new MalformedMessageException("the checksum does not match the message");
            }
        }
        ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).putInt(length).putInt(HEADER_BYTES, flags & MORE_TO_COME);
    }

    private BsonCursor readSections() {
        BsonCursor found = null;
        int at = SECTIONS_OFFSET;
        while (at < length()) {
            byte kind = bytes[at++];
            if (kind == 0 && found == null) {
                found = new BsonCursor(bytes, at, length());
                at = found.end();
            } else if (kind == 1 && sequences.size() < MAX_SEQUENCES) {
                at = readSequence(at);
            } else {
                throw new MalformedMessageException("unexpected section of kind " + kind);
            }
        }
        if (found == null) {
            throw new MalformedMessageException("the message has no body");
        }
        return found;
    }

    private int readSequence(int at) {
        int end = at + BsonCursor.length(bytes, at, Integer.BYTES, length());
        int start = BsonCursor.skipCString(bytes, at + Integer.BYTES, end);
        String name = BsonCursor.text(bytes, at + Integer.BYTES, start - 1);
        if (!SEQUENCE_NAMES.contains(name)) {
            throw new MalformedMessageException("unexpected document sequence " + name);
        }
        sequences.add(new Sequence(name, start, end));
        return end;
    }

    private BsonCursor readQuery() {
        int start = BsonCursor.skipCString(bytes, SECTIONS_OFFSET, length()) + 2 * Integer.BYTES;
        BsonCursor query = new BsonCursor(bytes, start, length());
        return query.next() && query.is("$query") ? query.find("$query").children() : query;
    }

    /** Returns the database of an {@code OP_QUERY}, whose body has no field {@code $db}. */
    public String legacyDatabase() {
        int end = BsonCursor.skipCString(bytes, SECTIONS_OFFSET, length()) - 1;
        return WriteTargets.databaseOf(BsonCursor.text(bytes, SECTIONS_OFFSET, end));
    }

    /** Returns the array whose first {@link #length} bytes are the message. The caller must not change it. */
    public byte[] bytes() {
        return bytes;
    }

    public int length() {
        return BsonCursor.int32(bytes, 0);
    }

    public Envelope envelope() {
        Envelope header = Envelope.ofHeader(bytes);
        return header.legacy() || (bytes[HEADER_BYTES] & MORE_TO_COME) == 0
                ? header
                : new Envelope(header.id(), false, false);
    }

    /** Returns a new cursor over the command or the reply. */
    public BsonCursor body() {
        return body.restart();
    }

    /** Returns a copy of this {@code OP_MSG} request with another body. */
    public Message withBody(BsonDocument document) {
        return withBody(out -> new BsonDocumentCodec()
                .encode(
                        new BsonBinaryWriter(out),
                        document,
                        EncoderContext.builder().build()));
    }

    /** Returns a copy of this {@code OP_MSG} request, whose body is the document that {@code writer} writes. */
    public Message withBody(Consumer<BsonOutput> writer) {
        try (BasicOutputBuffer out = new BasicOutputBuffer()) {
            out.writeBytes(bytes, 0, body.start());
            writer.accept(out);
            out.writeBytes(bytes, body.end(), length() - body.end());
            byte[] copy = out.toByteArray();
            ByteBuffer.wrap(copy).order(ByteOrder.LITTLE_ENDIAN).putInt(copy.length);
            return readRequest(copy);
        }
    }

    /** Tests the documents of an array, whether the body or a document sequence holds them. */
    public boolean anyMatch(String array, Predicate<BsonCursor> test) {
        for (Sequence sequence : sequences) {
            int at = sequence.start();
            while (sequence.name().equals(array) && at < sequence.end()) {
                BsonCursor document = new BsonCursor(bytes, at, sequence.end());
                if (test.test(document)) {
                    return true;
                }
                at = document.end();
            }
        }
        return body.find(array).anyChild(element -> test.test(element.children()));
    }
}
