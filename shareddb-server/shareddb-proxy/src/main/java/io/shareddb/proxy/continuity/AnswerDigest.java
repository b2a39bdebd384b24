package io.shareddb.proxy.continuity;

import io.netty.buffer.ByteBuf;
import io.shareddb.log.io.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/** A SHA-256 hash of the parts of an answer on which a client may act. Not thread-safe. */
public final class AnswerDigest {
    private final MessageDigest hash = Sha256.newDigest();

    /** Adds the readable bytes. The buffer stays the caller's, and its indexes do not change. */
    public void add(ByteBuf bytes) {
        hash.update(bytes.nioBuffer());
    }

    public void add(long number) {
        hash.update(ByteBuffer.allocate(Long.BYTES).putLong(0, number));
    }

    public void add(String text) {
        add(text.length());
        hash.update(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the hash as a value that is equal for equal answers. Call this method only once. */
    public ByteBuffer finish() {
        return ByteBuffer.wrap(hash.digest());
    }
}
