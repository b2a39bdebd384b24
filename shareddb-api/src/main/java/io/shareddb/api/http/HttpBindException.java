package io.shareddb.api.http;

/** Thrown if a server cannot bind its address. The message contains the address and the reason. */
public final class HttpBindException extends RuntimeException {
    public HttpBindException(String message, Throwable cause) {
        super(message, cause);
    }
}
