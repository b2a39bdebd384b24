package io.shareddb.protocol.auth;

import io.shareddb.protocol.wire.Bytes;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import java.util.Optional;
import javax.crypto.Cipher;

/**
 * Encrypts and decrypts a password with a server's RSA key.
 *
 * <p>The password and a trailing zero byte are XORed with the repeated nonce, then encrypted with RSA-OAEP (SHA-1).
 * Public keys are sent as {@code SubjectPublicKeyInfo} in PEM format.
 */
final class PasswordEncryption {
    private static final String TRANSFORMATION = "RSA/ECB/OAEPWithSHA-1AndMGF1Padding";
    private static final String PEM_HEADER = "-----BEGIN PUBLIC KEY-----";
    private static final String PEM_FOOTER = "-----END PUBLIC KEY-----";

    private PasswordEncryption() {}

    /** Encrypts the password with the public key in {@code pem}. */
    static Bytes encrypt(String password, Nonce nonce, String pem) {
        try {
            Cipher cipher = Cipher.getInstance(TRANSFORMATION);
            cipher.init(Cipher.ENCRYPT_MODE, readPublicKey(pem));
            byte[] masked = Digests.xor(
                    CachingSha2Password.nullTerminated(password), nonce.bytes().toByteArray());
            return Bytes.of(cipher.doFinal(masked));
        } catch (GeneralSecurityException e) {
            throw new AuthenticationException("the server's public key cannot be used: " + e.getMessage(), e);
        }
    }

    /** Decrypts the password, or returns empty if it was not encrypted for this key. */
    static Optional<String> decrypt(Bytes encrypted, Nonce nonce, PrivateKey key) {
        byte[] masked;
        try {
            Cipher cipher = Cipher.getInstance(TRANSFORMATION);
            cipher.init(Cipher.DECRYPT_MODE, key);
            masked = cipher.doFinal(encrypted.toByteArray());
        } catch (GeneralSecurityException e) {
            return Optional.empty();
        }
        return readNullTerminated(Bytes.of(Digests.xor(masked, nonce.bytes().toByteArray())));
    }

    /** Decodes a null-terminated password, or returns empty if the terminator is missing. */
    static Optional<String> readNullTerminated(Bytes password) {
        int length = password.length() - 1;
        if (length < 0 || password.unsignedByteAt(length) != 0) {
            return Optional.empty();
        }
        return Optional.of(password.slice(0, length).toString(StandardCharsets.UTF_8));
    }

    static String writePublicKey(PublicKey key) {
        String base64 = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(key.getEncoded());
        return PEM_HEADER + "\n" + base64 + "\n" + PEM_FOOTER + "\n";
    }

    private static PublicKey readPublicKey(String pem) throws GeneralSecurityException {
        int begin = pem.indexOf(PEM_HEADER);
        int end = pem.indexOf(PEM_FOOTER);
        if (begin < 0 || end < begin) {
            throw new AuthenticationException("the server's public key is not in PEM format");
        }
        try {
            byte[] der = Base64.getMimeDecoder().decode(pem.substring(begin + PEM_HEADER.length(), end));
            return KeyFactory.getInstance("RSA").generatePublic(new X509EncodedKeySpec(der));
        } catch (IllegalArgumentException e) {
            throw new AuthenticationException("the server's public key is not in PEM format", e);
        }
    }
}
