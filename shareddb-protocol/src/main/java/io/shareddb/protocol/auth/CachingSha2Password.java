package io.shareddb.protocol.auth;

import static io.shareddb.protocol.auth.Digests.sha256;
import static io.shareddb.protocol.auth.Digests.xor;

import io.shareddb.protocol.wire.Bytes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;

/**
 * The {@code caching_sha2_password} authentication method.
 *
 * <p>The server uses the fast exchange if it has a cache entry for the password. If it has only the slow hash, it uses
 * the full exchange, in which the client sends the password itself over TLS or encrypted with the server's RSA key.
 *
 * <pre>
 * cache entry = SHA256(SHA256(password))
 * response    = SHA256(password) XOR SHA256(cache entry, nonce); empty or a zero byte for the empty password
 *
 * client: response → server: 01 03, OK                                                    fast
 *                  → server: 01 04; client: password, zero byte; server: OK               full, with TLS
 *                  → server: 01 04; client: 02; server: 01, key in PEM; client: RSA; OK   full, without TLS
 * </pre>
 *
 * @see
 *     <a href=
 * "https://dev.mysql.com/doc/dev/mysql-server/latest/page_caching_sha2_authentication_exchanges.html">manual</a>
 */
public final class CachingSha2Password {
    /** The method's name on the wire. */
    public static final String NAME = "caching_sha2_password";

    /** Sent by the server if the response was correct. An OK packet follows. */
    public static final int FAST_SUCCESS = 3;

    /** Sent by the server to request the password. */
    public static final int FULL_AUTHENTICATION = 4;

    /** Sent by the client to request the server's public key. */
    public static final int REQUEST_PUBLIC_KEY = 2;

    private static final int HASH_BYTES = 32;

    private CachingSha2Password() {}

    /** Returns the 32 bytes that a server caches for {@code password}. */
    public static Bytes cacheEntry(String password) {
        return Bytes.of(sha256(sha256(password.getBytes(StandardCharsets.UTF_8))));
    }

    /** Computes the client's response to {@code nonce}. */
    public static Bytes computeResponse(String password, Nonce nonce) {
        if (password.isEmpty()) {
            return Bytes.EMPTY;
        }
        byte[] passwordHash = sha256(password.getBytes(StandardCharsets.UTF_8));
        return Bytes.of(
                xor(passwordHash, sha256(sha256(passwordHash), nonce.bytes().toByteArray())));
    }

    /** Returns whether {@code response} denotes the empty password. */
    public static boolean isEmptyPassword(Bytes response) {
        return response.isEmpty() || (response.length() == 1 && response.unsignedByteAt(0) == 0);
    }

    /** Returns whether {@code response} proves knowledge of the password behind {@code cacheEntry}. */
    public static boolean verify(Bytes response, Nonce nonce, Bytes cacheEntry) {
        if (isEmptyPassword(response)) {
            return cacheEntry.equalsInConstantTime(cacheEntry(""));
        }
        if (response.length() != HASH_BYTES || cacheEntry.length() != HASH_BYTES) {
            return false;
        }
        byte[] expected = cacheEntry.toByteArray();
        byte[] passwordHash =
                xor(response.toByteArray(), sha256(expected, nonce.bytes().toByteArray()));
        return MessageDigest.isEqual(sha256(passwordHash), expected);
    }

    /**
     * Returns the password followed by a zero byte. The full exchange sends this form, over TLS or encrypted with RSA.
     */
    static byte[] nullTerminated(String password) {
        byte[] text = password.getBytes(StandardCharsets.UTF_8);
        return Arrays.copyOf(text, text.length + 1);
    }
}
