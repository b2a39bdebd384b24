package io.shareddb.protocol.auth;

import static io.shareddb.protocol.auth.Digests.sha1;
import static io.shareddb.protocol.auth.Digests.xor;

import io.shareddb.protocol.wire.Bytes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Optional;

/**
 * The {@code mysql_native_password} authentication method. The client sends a single response, and no secret crosses
 * the wire.
 *
 * <pre>
 * stored   = SHA1(SHA1(password))
 * response = SHA1(password) XOR SHA1(nonce, stored); empty for the empty password
 * </pre>
 *
 * @see "MySQL source documentation: Native Authentication"
 */
public final class NativePassword {
    /** The method's name on the wire. */
    public static final String NAME = "mysql_native_password";

    static final int HASH_BYTES = 20;

    private NativePassword() {}

    /**
     * Returns the 20-byte hash that a server stores for {@code password}. Engines display it as an asterisk followed by
     * 40 hexadecimal digits.
     */
    public static Bytes storedHash(String password) {
        return Bytes.of(sha1(sha1(password.getBytes(StandardCharsets.UTF_8))));
    }

    /** Computes the client's response to {@code nonce}. */
    public static Bytes computeResponse(String password, Nonce nonce) {
        if (password.isEmpty()) {
            return Bytes.EMPTY;
        }
        byte[] passwordHash = sha1(password.getBytes(StandardCharsets.UTF_8));
        return computeResponse(new LoginSecret.NativeKey(Bytes.of(passwordHash)), nonce);
    }

    /** Computes the client's response to {@code nonce} from {@code SHA1(password)}. The password must not be empty. */
    static Bytes computeResponse(LoginSecret.NativeKey key, Nonce nonce) {
        byte[] passwordHash = key.passwordHash().toByteArray();
        return Bytes.of(xor(passwordHash, sha1(nonce.bytes().toByteArray(), sha1(passwordHash))));
    }

    /** Returns whether {@code response} proves knowledge of the password behind {@code stored}. */
    public static boolean verify(Bytes response, Nonce nonce, Bytes stored) {
        return recoverSecret(response, nonce, stored).isPresent();
    }

    /** Returns the secret that {@code response} reveals, or empty if the response does not match {@code stored}. */
    static Optional<LoginSecret> recoverSecret(Bytes response, Nonce nonce, Bytes stored) {
        if (response.length() != HASH_BYTES || stored.length() != HASH_BYTES) {
            boolean isEmptyPassword = response.isEmpty() && stored.equalsInConstantTime(NativePassword.storedHash(""));
            return isEmptyPassword ? Optional.of(new LoginSecret.Password("")) : Optional.empty();
        }
        byte[] expected = stored.toByteArray();
        byte[] passwordHash = xor(response.toByteArray(), sha1(nonce.bytes().toByteArray(), expected));
        return MessageDigest.isEqual(sha1(passwordHash), expected)
                ? Optional.of(new LoginSecret.NativeKey(Bytes.of(passwordHash)))
                : Optional.empty();
    }
}
