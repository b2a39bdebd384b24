package io.shareddb.protocol.auth;

import io.shareddb.protocol.wire.Bytes;

/** A secret with which a client can log in. Immutable; {@link Object#toString} reveals no secret. */
public sealed interface LoginSecret {
    /** The plaintext password, which works with every method. */
    record Password(String text) implements LoginSecret {
        @Override
        public String toString() {
            return "Password";
        }
    }

    /**
     * The hash {@code SHA1(password)}, which works only with {@code mysql_native_password}. A server can derive it from
     * a correct response.
     *
     * @param passwordHash the 20-byte hash
     */
    record NativeKey(Bytes passwordHash) implements LoginSecret {
        public NativeKey {
            if (passwordHash.length() != NativePassword.HASH_BYTES) {
                throw new IllegalArgumentException("passwordHash: " + passwordHash.length() + " bytes (expected: 20)");
            }
        }

        @Override
        public String toString() {
            return "NativeKey";
        }
    }
}
