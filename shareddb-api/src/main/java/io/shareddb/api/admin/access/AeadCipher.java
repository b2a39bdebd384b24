package io.shareddb.api.admin.access;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts data with AES-256-GCM so that only nodes of the cluster can read it, wherever it is stored. Thread-safe.
 *
 * <p>Output layout:
 *
 * <pre>
 * nonce[12] | ciphertext | tag[16]
 * </pre>
 */
public final class AeadCipher {
    private static final String TRANSFORMATION = "AES/GCM/NoPadding";
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Supplier<List<byte[]>> keys;

    /**
     * Creates a cipher.
     *
     * @param keys at least one key, 32 bytes each; the first key encrypts, and all keys decrypt
     */
    public AeadCipher(List<byte[]> keys) {
        this(() -> keys);
    }

    /** Creates a cipher that asks for its keys at each use, so that they can rotate. */
    public AeadCipher(Supplier<List<byte[]>> keys) {
        this.keys = keys;
    }

    /**
     * Encrypts {@code plaintext} with the first key.
     *
     * @param associatedData identifies the value; decryption requires the same text, so that one encrypted value cannot
     *     be substituted for another
     */
    public byte[] encrypt(byte[] plaintext, String associatedData) {
        byte[] nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        try {
            byte[] ciphertext = newCipher(Cipher.ENCRYPT_MODE, keys.get().getFirst(), nonce, associatedData)
                    .doFinal(plaintext);
            byte[] message = Arrays.copyOf(nonce, NONCE_BYTES + ciphertext.length);
            System.arraycopy(ciphertext, 0, message, NONCE_BYTES, ciphertext.length);
            return message;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Java platform without " + TRANSFORMATION, e);
        }
    }

    /**
     * Decrypts {@code message}. Returns empty if none of the keys encrypted it, or if {@code associatedData} does not
     * match.
     */
    public Optional<byte[]> decrypt(byte[] message, String associatedData) {
        return keys.get().stream()
                .map(key -> decrypt(key, message, associatedData))
                .flatMap(Optional::stream)
                .findFirst();
    }

    /** Returns whether {@code message} was encrypted with the first key, and so needs no re-encryption. */
    public boolean usesCurrentKey(byte[] message, String associatedData) {
        return decrypt(keys.get().getFirst(), message, associatedData).isPresent();
    }

    private static Optional<byte[]> decrypt(byte[] key, byte[] message, String associatedData) {
        if (message.length < NONCE_BYTES + TAG_BITS / 8) {
            return Optional.empty();
        }
        try {
            byte[] nonce = Arrays.copyOf(message, NONCE_BYTES);
            return Optional.of(newCipher(Cipher.DECRYPT_MODE, key, nonce, associatedData)
                    .doFinal(message, NONCE_BYTES, message.length - NONCE_BYTES));
        } catch (GeneralSecurityException e) {
            return Optional.empty();
        }
    }

    private static Cipher newCipher(int mode, byte[] key, byte[] nonce, String associatedData)
            throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance(TRANSFORMATION);
        cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_BITS, nonce));
        cipher.updateAAD(associatedData.getBytes(StandardCharsets.UTF_8));
        return cipher;
    }
}
