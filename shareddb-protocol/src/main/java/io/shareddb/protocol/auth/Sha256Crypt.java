package io.shareddb.protocol.auth;

import io.shareddb.protocol.wire.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/**
 * The slow password hash that MySQL stores for {@code caching_sha2_password}. It is SHA-crypt with SHA-256, but uses a
 * 20-byte salt although the specification allows only 16 bytes.
 *
 * @see <a href="https://www.akkadia.org/drepper/SHA-crypt.txt">specification</a>
 */
final class Sha256Crypt {
    private static final int DIGEST_BYTES = 32;
    private static final String ALPHABET = "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    private Sha256Crypt() {}

    /** Returns the encoded hash, 43 characters long. Thousands of rounds take milliseconds. */
    static String hash(String passwordText, Bytes saltBytes, int rounds) {
        byte[] password = passwordText.getBytes(StandardCharsets.UTF_8);
        byte[] salt = saltBytes.toByteArray();
        byte[] digest = initialDigest(password, salt);
        byte[] passwordSequence =
                repeatToLength(Digests.sha256(repeatTimes(password, password.length)), password.length);
        byte[] saltSequence = repeatToLength(Digests.sha256(repeatTimes(salt, 16 + (digest[0] & 0xff))), salt.length);
        byte[] empty = {};
        for (int round = 0; round < rounds; round++) {
            boolean odd = round % 2 == 1;
            digest = Digests.sha256(
                    odd ? passwordSequence : digest,
                    round % 3 == 0 ? empty : saltSequence,
                    round % 7 == 0 ? empty : passwordSequence,
                    odd ? digest : passwordSequence);
        }
        return encode(digest);
    }

    /** Computes the digest from which the rounds start (steps 1 to 12 of the specification). */
    private static byte[] initialDigest(byte[] password, byte[] salt) {
        byte[] alternate = Digests.sha256(password, salt, password);
        ByteArrayOutputStream input = new ByteArrayOutputStream();
        input.writeBytes(password);
        input.writeBytes(salt);
        input.writeBytes(repeatToLength(alternate, password.length));
        for (int bits = password.length; bits > 0; bits >>= 1) {
            input.writeBytes((bits & 1) == 1 ? alternate : password);
        }
        return Digests.sha256(input.toByteArray());
    }

    /** Repeats {@code unit} {@code count} times. */
    private static byte[] repeatTimes(byte[] unit, int count) {
        return repeatToLength(unit, unit.length * count);
    }

    /** Repeats {@code unit} to fill exactly {@code length} bytes. */
    private static byte[] repeatToLength(byte[] unit, int length) {
        byte[] result = new byte[length];
        for (int offset = 0; offset < length; offset += unit.length) {
            System.arraycopy(unit, 0, result, offset, Math.min(unit.length, length - offset));
        }
        return result;
    }

    /**
     * Encodes the digest in SHA-crypt's variant of Base64: groups of three bytes that are ten positions apart, lowest
     * six bits first.
     */
    private static String encode(byte[] digest) {
        StringBuilder text = new StringBuilder(43);
        int a = 0;
        int b = 10;
        int c = 20;
        for (int group = 0; group < 10; group++) {
            append(text, digest[a], digest[b], digest[c], 4);
            int last = c;
            c = b + 1;
            b = a + 1;
            a = last + 1;
        }
        append(text, (byte) 0, digest[DIGEST_BYTES - 1], digest[DIGEST_BYTES - 2], 3);
        return text.toString();
    }

    private static void append(StringBuilder text, byte high, byte middle, byte low, int characters) {
        int bits = (high & 0xff) << 16 | (middle & 0xff) << 8 | (low & 0xff);
        for (int i = 0; i < characters; i++) {
            text.append(ALPHABET.charAt(bits & 0x3f));
            bits >>= 6;
        }
    }
}
