package io.shareddb.protocol.auth;

/** Thrown when a login fails locally, before the peer has accepted or rejected it. */
public sealed class AuthenticationException extends RuntimeException permits UnsupportedMethodException {
    private static final long serialVersionUID = 1L;

    public AuthenticationException(String message) {
        super(message);
    }

    public AuthenticationException(String message, Throwable cause) {
        super(message, cause);
    }
}
