package io.shareddb.protocol.auth;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Helpers for the message digests that every Java platform provides. Stateless. */
final class Digests {
    private Digests() {}

    /** Returns the SHA-1 digest of the concatenated parts. */
    static byte[] sha1(byte[]... parts) {
        return digest("SHA-1", parts);
    }

    /** Returns the SHA-256 digest of the concatenated parts. */
    static byte[] sha256(byte[]... parts) {
        return digest("SHA-256", parts);
    }

    private static byte[] digest(String algorithm, byte[]... parts) {
        try {
            MessageDigest digest = MessageDigest.getInstance(algorithm);
            for (byte[] part : parts) {
                digest.update(part);
            }
            return digest.digest();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Java platform without " + algorithm, e);
        }
    }

    /** Returns {@code data} XOR {@code key}, repeating the key as needed. */
    static byte[] xor(byte[] data, byte[] key) {
        byte[] result = new byte[data.length];
        for (int i = 0; i < data.length; i++) {
            result[i] = (byte) (data[i] ^ key[i % key.length]);
        }
        return result;
    }
}
