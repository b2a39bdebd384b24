package io.shareddb.proxy.mysql.auth;

import io.shareddb.protocol.auth.LoginSecret;
import io.shareddb.protocol.wire.Bytes;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts an account's secret for transfer between nodes. The cipher is AES-256-GCM with a key derived from the peer
 * key, and the user name is the associated data. The result is encoded in Base64. Stateless.
 *
 * <pre>
 * nonce[12] | encrypted (kind: 1 password, 2 native key | secret) | tag[16]
 * </pre>
 */
final class SealedSecret {
    private static final String TRANSFORMATION = "AES/GCM/NoPadding";
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final int PASSWORD = 1;
    private static final int NATIVE_KEY = 2;
    private static final SecureRandom RANDOM = new SecureRandom();

    private SealedSecret() {}

    static String seal(LoginSecret secret, String user, String peerKey) {
        Bytes plaintext = secret instanceof LoginSecret.NativeKey key
                ? Bytes.of(new byte[] {NATIVE_KEY}).concat(key.passwordHash())
                : Bytes.of(new byte[] {PASSWORD}).concat(Bytes.utf8(((LoginSecret.Password) secret).text()));
        byte[] nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        try {
            byte[] encrypted = cipher(Cipher.ENCRYPT_MODE, nonce, user, peerKey).doFinal(plaintext.toByteArray());
            return Base64.getEncoder()
                    .withoutPadding()
                    .encodeToString(Bytes.of(nonce).concat(Bytes.of(encrypted)).toByteArray());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not support " + TRANSFORMATION, e);
        }
    }

    /** Decrypts a secret. Returns empty if it was not sealed with this key for this user. */
    static Optional<LoginSecret> open(String sealed, String user, String peerKey) {
        try {
            Bytes decoded = Bytes.of(Base64.getDecoder().decode(sealed));
            if (decoded.length() <= NONCE_BYTES + TAG_BITS / 8) {
                return Optional.empty();
            }
            byte[] nonce = decoded.slice(0, NONCE_BYTES).toByteArray();
            Bytes plaintext = Bytes.of(cipher(Cipher.DECRYPT_MODE, nonce, user, peerKey)
                    .doFinal(decoded.slice(NONCE_BYTES, decoded.length()).toByteArray()));
            Bytes secret = plaintext.slice(1, plaintext.length());
            return switch (plaintext.unsignedByteAt(0)) {
                case PASSWORD -> Optional.of(new LoginSecret.Password(secret.toString(StandardCharsets.UTF_8)));
                case NATIVE_KEY -> Optional.of(new LoginSecret.NativeKey(secret));
                default -> Optional.empty();
            };
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static Cipher cipher(int mode, byte[] nonce, String user, String peerKey) throws GeneralSecurityException {
        Mac derivation = Mac.getInstance("HmacSHA256");
        derivation.init(new SecretKeySpec(peerKey.getBytes(StandardCharsets.UTF_8), "HmacSHA256"));
        byte[] key = derivation.doFinal("account secrets between nodes".getBytes(StandardCharsets.US_ASCII));
        Cipher cipher = Cipher.getInstance(TRANSFORMATION);
        cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_BITS, nonce));
        cipher.updateAAD(user.getBytes(StandardCharsets.UTF_8));
        return cipher;
    }
}
