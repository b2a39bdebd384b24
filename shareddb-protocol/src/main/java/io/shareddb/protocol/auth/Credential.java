package io.shareddb.protocol.auth;

import io.shareddb.protocol.wire.Bytes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;

/** The form in which a server stores an account's password. Immutable; {@link Object#toString} reveals no secret. */
public sealed interface Credential {
    /** Returns the authentication methods that can verify this credential, the preferred one first. */
    List<String> methods();

    /**
     * Returns further methods for clients that support none of {@link #methods}. These methods require the client to
     * send its password, over TLS or encrypted with RSA.
     */
    default List<String> fallbackMethods() {
        return List.of();
    }

    /** The plaintext password. Every method can verify it, without the full exchange. */
    record PlainPassword(String password) implements Credential {
        @Override
        public List<String> methods() {
            return List.of(CachingSha2Password.NAME, NativePassword.NAME);
        }

        @Override
        public String toString() {
            return "PlainPassword";
        }
    }

    /**
     * A hash against which a plaintext password can be verified, as in the full exchange of
     * {@code caching_sha2_password}.
     */
    sealed interface Hash extends Credential {
        /**
         * Returns whether this is the hash of {@code password}. May take milliseconds, so do not call it on an event
         * loop.
         */
        boolean verify(String password);
    }

    /**
     * The hash {@code SHA1(SHA1(password))}, which engines store for {@code mysql_native_password}. Clients that no
     * longer support this method, such as those of MySQL 9.0 and newer, send their password in the full exchange of
     * {@code caching_sha2_password}.
     *
     * @param stored the 20-byte hash, see {@link NativePassword#storedHash}
     */
    record NativeHash(Bytes stored) implements Hash {
        /** Parses the engine's format: an asterisk followed by 40 hexadecimal digits. */
        public static NativeHash parse(String authenticationString) {
            if (!authenticationString.matches("\\*[0-9A-Fa-f]{40}")) {
                throw new IllegalArgumentException("authenticationString: (expected: '*' and 40 hexadecimal digits)");
            }
            return new NativeHash(Bytes.hex(authenticationString.substring(1)));
        }

        @Override
        public boolean verify(String password) {
            return stored.equalsInConstantTime(NativePassword.storedHash(password));
        }

        @Override
        public List<String> methods() {
            return List.of(NativePassword.NAME);
        }

        @Override
        public List<String> fallbackMethods() {
            return List.of(CachingSha2Password.NAME);
        }
    }

    /**
     * The hash {@code SHA256(SHA256(password))}, which suffices for the fast exchange of {@code caching_sha2_password}.
     *
     * @param entry the 32-byte hash, see {@link CachingSha2Password#cacheEntry}
     */
    record CacheEntry(Bytes entry) implements Credential {
        @Override
        public List<String> methods() {
            return List.of(CachingSha2Password.NAME);
        }
    }

    /**
     * The salted hash that MySQL stores for {@code caching_sha2_password}. It requires the full exchange, because only
     * the plaintext password can be verified against it.
     *
     * @param rounds the number of hash rounds; by default 5000 in MySQL 8 and 10000 in MySQL 9.7
     * @param salt the 20-byte salt
     * @param hash the encoded hash, 43 characters
     */
    record SaltedHash(int rounds, Bytes salt, String hash) implements Hash {
        private static final int SALT_BYTES = 20;

        /**
         * Parses MySQL's 70-byte format: {@code $A$}, the rounds in thousands as three hexadecimal digits, {@code $},
         * the salt and the hash.
         */
        public static SaltedHash parse(Bytes authenticationString) {
            String text = authenticationString.toString(StandardCharsets.ISO_8859_1);
            if (text.length() != 70 || !text.startsWith("$A$") || text.charAt(6) != '$') {
                throw new IllegalArgumentException(
                        "authenticationString: (expected: $A$005$, salt and hash, 70 bytes)");
            }
            int rounds = Integer.parseInt(text.substring(3, 6), 16) * 1000;
            return new SaltedHash(
                    rounds, authenticationString.slice(7, 7 + SALT_BYTES), text.substring(7 + SALT_BYTES));
        }

        @Override
        public boolean verify(String password) {
            byte[] expected = hash.getBytes(StandardCharsets.ISO_8859_1);
            byte[] actual = Sha256Crypt.hash(password, salt, rounds).getBytes(StandardCharsets.ISO_8859_1);
            return MessageDigest.isEqual(expected, actual);
        }

        @Override
        public List<String> methods() {
            return List.of(CachingSha2Password.NAME);
        }

        @Override
        public String toString() {
            return "SaltedHash";
        }
    }
}
