package io.shareddb.log.history.encoding;

import io.shareddb.log.LogCorruptException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Reads the fields of a history record. Integers are big endian. A {@code text} (UTF-8) or {@code bytes} field is
 * prefixed with its length as {@code int<4>}. Every length is validated before anything is allocated. Not thread-safe.
 */
public final class FieldReader {
    private final ByteBuffer source;

    /** Creates a reader that does not change the position or the limit of {@code source}. */
    public FieldReader(ByteBuffer source) {
        this.source = source.duplicate();
    }

    public int int1() {
        require(1);
        return source.get() & 0xff;
    }

    public int int4() {
        require(4);
        return source.getInt();
    }

    public long int8() {
        require(8);
        return source.getLong();
    }

    public String text() {
        return StandardCharsets.UTF_8.decode(bytes()).toString();
    }

    /** Reads a length-prefixed field and returns a read-only view of its bytes. */
    public ByteBuffer bytes() {
        int length = int4();
        require(length);
        ByteBuffer slice = source.slice(source.position(), length).asReadOnlyBuffer();
        source.position(source.position() + length);
        return slice;
    }

    public void requireEnd() {
        if (source.hasRemaining()) {
            throw new LogCorruptException("record has " + source.remaining() + " bytes after its end");
        }
    }

    private void require(int length) {
        if (length < 0 || length > source.remaining()) {
            throw new LogCorruptException(
                    "record ends early: field of " + length + " bytes, " + source.remaining() + " left");
        }
    }
}
