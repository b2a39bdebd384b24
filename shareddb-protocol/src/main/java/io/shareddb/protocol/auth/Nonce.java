package io.shareddb.protocol.auth;

import io.shareddb.protocol.wire.Bytes;
import java.security.SecureRandom;

/**
 * The random challenge that a server generates for each login, so that a recorded response cannot be replayed.
 *
 * @param bytes exactly {@value #LENGTH} bytes; on the wire, a zero byte follows them
 */
public record Nonce(Bytes bytes) {
    /** The length in bytes. */
    public static final int LENGTH = 20;

    public Nonce {
        if (bytes.length() != LENGTH) {
            throw new IllegalArgumentException("bytes: " + bytes.length() + " (expected: " + LENGTH + ")");
        }
    }

    /**
     * Generates a nonce of printable characters other than {@code $}, as real servers do. Some clients treat the nonce
     * as text.
     */
    public static Nonce random(SecureRandom random) {
        byte[] bytes = new byte[LENGTH];
        for (int i = 0; i < LENGTH; i++) {
            int character = '!' + random.nextInt('~' - '!');
            bytes[i] = (byte) (character < '$' ? character : character + 1);
        }
        return new Nonce(Bytes.of(bytes));
    }
}
