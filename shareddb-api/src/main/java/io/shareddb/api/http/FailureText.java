package io.shareddb.api.http;

import java.io.EOFException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.net.http.HttpTimeoutException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.TimeoutException;

/** Describes exceptions to users, without Java class names. */
public final class FailureText {
    private FailureText() {}

    /** Describes {@code failure}, or its cause if {@code failure} is only a wrapper. */
    public static String of(Throwable failure) {
        String message = failure.getMessage();
        Throwable cause = failure.getCause();
        if (failure instanceof TimeoutException || failure instanceof HttpTimeoutException) {
            return "timed out";
        }
        if (failure instanceof ConnectException && message == null) {
            return "connection refused";
        }
        if (cause != null && (message == null || message.equals(cause.toString()))) {
            return of(cause);
        }
        if (failure instanceof NoSuchFileException) {
            return message + ": no such file or directory";
        }
        if (failure instanceof AccessDeniedException) {
            return message + ": permission denied";
        }
        if (failure instanceof FileAlreadyExistsException) {
            return message + ": file exists";
        }
        if (message != null) {
            return message;
        }
        return failure instanceof ClosedChannelException || failure instanceof EOFException
                ? "connection closed"
                : "unknown error";
    }

    /** Describes the failure of a request to {@code host}, and names the host if it cannot be resolved. */
    public static String ofRequest(String host, Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnresolvedAddressException || cause instanceof UnknownHostException) {
                return "unknown host " + host;
            }
        }
        return of(failure);
    }
}
