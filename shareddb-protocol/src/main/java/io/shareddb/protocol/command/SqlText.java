package io.shareddb.protocol.command;

import io.shareddb.protocol.wire.Bytes;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/**
 * A statement as the client sent it. The statement is kept as bytes, because its literals may be binary.
 *
 * @param charset the character set of the connection, see {@link io.shareddb.protocol.capability.Collation#charset}
 */
public record SqlText(Bytes bytes, Charset charset) {
    /** Encodes a statement as UTF-8. */
    public static SqlText of(String text) {
        return new SqlText(Bytes.utf8(text), StandardCharsets.UTF_8);
    }

    /** Decodes the statement. Bytes that are invalid in the character set become replacement characters. */
    public String text() {
        return bytes.toString(charset);
    }
}
