package io.shareddb.protocol.auth;

/**
 * Thrown when a server asks for an authentication method that the client cannot use. The account need not exist,
 * because MySQL hides an unknown account by asking for a random method.
 */
public final class UnsupportedMethodException extends AuthenticationException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception for the server's {@code method}, such as {@code sha256_password}. */
    public UnsupportedMethodException(String method) {
        super("the server requires method " + method
                + " for this account (expected: mysql_native_password or caching_sha2_password)");
    }
}
