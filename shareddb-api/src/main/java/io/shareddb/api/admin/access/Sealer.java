package io.shareddb.api.admin.access;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts data with AES-256-GCM so that only nodes of the cluster can read it, wherever it is stored. Immutable and
 * thread-safe.
 *
 * <p>Output layout:
 *
 * <pre>
 * nonce[12] | ciphertext | tag[16]
 * </pre>
 */
public final class Sealer {
    private static final String TRANSFORMATION = "AES/GCM/NoPadding";
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final List<SecretKeySpec> keys;

    /**
     * Creates a cipher.
     *
     * @param keys at least one key, 32 bytes each; the first key encrypts, and all keys decrypt
     */
    public Sealer(List<byte[]> keys) {
        this.keys = keys.stream().map(key -> new SecretKeySpec(key, "AES")).toList();
    }

    /**
     * Encrypts {@code plain} with the first key.
     *
     * @param about identifies the value; decryption requires the same text, so that one encrypted value cannot be
     *     substituted for another
     */
    public byte[] seal(byte[] plain, String about) {
        byte[] nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        try {
            byte[] encrypted =
                    cipher(Cipher.ENCRYPT_MODE, keys.get(0), nonce, about).doFinal(plain);
            byte[] sealed = Arrays.copyOf(nonce, NONCE_BYTES + encrypted.length);
            System.arraycopy(encrypted, 0, sealed, NONCE_BYTES, encrypted.length);
            return sealed;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Java platform without " + TRANSFORMATION, e);
        }
    }

    /** Decrypts {@code sealed}. Returns empty if none of the keys encrypted it, or if {@code about} does not match. */
    public Optional<byte[]> open(byte[] sealed, String about) {
        return keys.stream()
                .map(key -> open(key, sealed, about))
                .flatMap(Optional::stream)
                .findFirst();
    }

    /** Returns whether {@code sealed} was encrypted with the first key, which remains available the longest. */
    public boolean isCurrent(byte[] sealed, String about) {
        return open(keys.get(0), sealed, about).isPresent();
    }

    private static Optional<byte[]> open(SecretKeySpec key, byte[] sealed, String about) {
        if (sealed.length < NONCE_BYTES + TAG_BITS / 8) {
            return Optional.empty();
        }
        try {
            byte[] nonce = Arrays.copyOf(sealed, NONCE_BYTES);
            return Optional.of(cipher(Cipher.DECRYPT_MODE, key, nonce, about)
                    .doFinal(sealed, NONCE_BYTES, sealed.length - NONCE_BYTES));
        } catch (GeneralSecurityException e) {
            return Optional.empty();
        }
    }

    private static Cipher cipher(int mode, SecretKeySpec key, byte[] nonce, String about)
            throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance(TRANSFORMATION);
        cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, nonce));
        cipher.updateAAD(about.getBytes(StandardCharsets.UTF_8));
        return cipher;
    }
}
