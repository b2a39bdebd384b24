package io.shareddb.engine.mongodb.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Predicate;
import org.bson.BsonBinaryReader;
import org.bson.BsonDocument;
import org.bson.BsonType;
import org.bson.RawBsonDocument;
import org.bson.codecs.BsonDocumentCodec;
import org.bson.io.BsonOutput;

/**
 * Iterates over the fields of one BSON document without decoding them. The cursor checks the bounds of each field that
 * it visits, and throws {@link MalformedMessageException}. It skips nested documents unchecked. Not thread-safe.
 *
 * <pre>int32 length | { byte type | cstring name | value } | 0x00</pre>
 *
 * @see <a href="https://bsonspec.org/spec.html">BSON</a>
 */
public final class BsonCursor {
    private static final byte[] EMPTY = {5, 0, 0, 0, 0};

    private final byte[] bytes;
    private final int start;
    private final int terminator;
    private BsonType type = BsonType.END_OF_DOCUMENT;
    private int name;
    private int value;
    private int next;

    /** Creates a cursor before the first field of the document at {@code start}, which must end by {@code limit}. */
    BsonCursor(byte[] bytes, int start, int limit) {
        this.bytes = bytes;
        this.start = start;
        this.terminator = start + length(bytes, start, EMPTY.length, limit) - 1;
        this.next = start + Integer.BYTES;
        if (bytes[terminator] != 0) {
            throw new MalformedMessageException("a document lacks its terminator");
        }
    }

    static int int32(byte[] bytes, int at) {
        return (bytes[at] & 0xff) | (bytes[at + 1] & 0xff) << 8 | (bytes[at + 2] & 0xff) << 16 | bytes[at + 3] << 24;
    }

    static int length(byte[] bytes, int at, int min, int limit) {
        int length = limit - at < Integer.BYTES ? -1 : int32(bytes, at);
        if (length < min || length > limit - at) {
            throw new MalformedMessageException(
                    "length: " + length + " (expected: " + min + " to " + (limit - at) + ")");
        }
        return length;
    }

    static int skipCString(byte[] bytes, int from, int limit) {
        for (int i = from; i < limit; i++) {
            if (bytes[i] == 0) {
                return i + 1;
            }
        }
        throw new MalformedMessageException("a name lacks its terminator");
    }

    /** Decodes at most 1,024 bytes, which exceeds every legal name of a command or a namespace. */
    static String text(byte[] bytes, int from, int to) {
        return new String(bytes, from, Math.min(to - from, 1024), UTF_8);
    }

    int start() {
        return start;
    }

    int end() {
        return terminator + 1;
    }

    /** Returns a new cursor before the first field. */
    public BsonCursor restart() {
        return new BsonCursor(bytes, start, end());
    }

    /** Moves to the next field. Returns false, and then has no value, at the end of the document. */
    public boolean next() {
        if (next == terminator) {
            type = BsonType.END_OF_DOCUMENT;
            return false;
        }
        type = Objects.requireNonNullElse(BsonType.findByValue(bytes[next]), BsonType.END_OF_DOCUMENT);
        name = next + 1;
        value = skipCString(bytes, name, terminator);
        next = value + valueBytes();
        if (next > terminator) {
            throw new MalformedMessageException("a field exceeds its document");
        }
        return true;
    }

    private int valueBytes() {
        return switch (type) {
            case NULL, UNDEFINED, MIN_KEY, MAX_KEY -> 0;
            case BOOLEAN -> 1;
            case INT32 -> 4;
            case DOUBLE, INT64, DATE_TIME, TIMESTAMP -> 8;
            case OBJECT_ID -> 12;
            case DECIMAL128 -> 16;
            case STRING, SYMBOL, JAVASCRIPT -> 4 + length(bytes, value, 1, terminator);
            case BINARY -> 5 + length(bytes, value, 0, terminator);
            case DB_POINTER -> 16 + length(bytes, value, 1, terminator);
            case DOCUMENT, ARRAY, JAVASCRIPT_WITH_SCOPE -> length(bytes, value, EMPTY.length, terminator);
            case REGULAR_EXPRESSION -> skipCString(bytes, skipCString(bytes, value, terminator), terminator) - value;
            case END_OF_DOCUMENT -> throw new MalformedMessageException("unknown BSON type " + bytes[name - 1]);
        };
    }

    /**
     * Returns a new cursor on the named field, or one without a value if the field is absent. A duplicate is malformed,
     * because the engine might use the other value.
     */
    public BsonCursor find(String field) {
        BsonCursor found = restart();
        int position = terminator;
        while (found.next()) {
            if (found.is(field)) {
                if (position != terminator) {
                    throw new MalformedMessageException("duplicate field " + field);
                }
                position = found.name - 1;
            }
        }
        found.next = position;
        found.next();
        return found;
    }

    public boolean exists() {
        return type != BsonType.END_OF_DOCUMENT;
    }

    /** Returns whether the current field has the given ASCII name. */
    public boolean is(String field) {
        boolean equal = exists() && value - 1 - name == field.length();
        for (int i = 0; equal && i < field.length(); i++) {
            equal = bytes[name + i] == field.charAt(i);
        }
        return equal;
    }

    public String name() {
        return exists() ? text(bytes, name, value - 1) : "";
    }

    /** Returns the first 1,024 bytes of a string, or an empty string for other types. */
    public String string() {
        return type == BsonType.STRING || type == BsonType.SYMBOL ? text(bytes, value + 4, next - 1) : "";
    }

    /** Returns a copy of a binary value, or no bytes for other types. */
    public byte[] binary() {
        return type == BsonType.BINARY ? Arrays.copyOfRange(bytes, value + 5, next) : new byte[0];
    }

    /** Returns whether the current field is a nested document. */
    public boolean isDocument() {
        return type == BsonType.DOCUMENT;
    }

    /** Writes the current field unchanged, with its type and its name. */
    public void copyField(BsonOutput out) {
        out.writeBytes(bytes, name - 1, next - name + 1);
    }

    /** Returns a reader of the whole document, which shares its bytes. */
    public BsonBinaryReader reader() {
        return new BsonBinaryReader(ByteBuffer.wrap(bytes, start, end() - start).slice());
    }

    /** Returns an integer, a double or a boolean as a number, and {@code otherwise} for other types. */
    public double number(double otherwise) {
        return switch (type) {
            case BOOLEAN -> bytes[value];
            case INT32 -> int32(bytes, value);
            case INT64 -> (double) int64();
            case DOUBLE -> Double.longBitsToDouble(int64());
            default -> otherwise;
        };
    }

    private long int64() {
        return Integer.toUnsignedLong(int32(bytes, value)) | (long) int32(bytes, value + 4) << 32;
    }

    /** Returns a cursor over a nested document or array, or over no fields for other types. */
    public BsonCursor children() {
        return type == BsonType.DOCUMENT || type == BsonType.ARRAY
                ? new BsonCursor(bytes, value, next)
                : new BsonCursor(EMPTY, 0, EMPTY.length);
    }

    /** Tests the fields of a nested document, or the elements of an array. */
    public boolean anyChild(Predicate<BsonCursor> test) {
        BsonCursor child = children();
        while (child.next()) {
            if (test.test(child)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the remaining fields nest at most {@code levels} deep, and all their text is valid UTF-8. */
    public boolean isDecodable(int levels) {
        boolean valid = levels > 0;
        while (valid && next()) {
            valid = isUtf8(name, value)
                    && switch (type) {
                        case STRING, SYMBOL, JAVASCRIPT -> isUtf8(value + 4, next);
                        case REGULAR_EXPRESSION -> isUtf8(value, next);
                        case DOCUMENT, ARRAY -> children().isDecodable(levels - 1);
                        case JAVASCRIPT_WITH_SCOPE, DB_POINTER -> false;
                        default -> true;
                    };
        }
        return valid;
    }

    private boolean isUtf8(int from, int to) {
        return ByteBufUtil.isText(Unpooled.wrappedBuffer(bytes), from, to - from, UTF_8);
    }

    /** Decodes the whole document. Use this method only for documents that an engine has sent or accepted. */
    public BsonDocument decode() {
        return new RawBsonDocument(bytes, start, end() - start).decode(new BsonDocumentCodec());
    }
}
