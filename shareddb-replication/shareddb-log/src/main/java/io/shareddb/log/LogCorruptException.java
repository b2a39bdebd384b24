package io.shareddb.log;

/** Signals that a segment file does not contain what was written to it. The node must not continue to use the file. */
public final class LogCorruptException extends RuntimeException {
    public LogCorruptException(String message) {
        super(message);
    }

    public LogCorruptException(String message, Throwable cause) {
        super(message, cause);
    }
}
