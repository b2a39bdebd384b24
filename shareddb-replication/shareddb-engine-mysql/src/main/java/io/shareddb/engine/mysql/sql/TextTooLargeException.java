package io.shareddb.engine.mysql.sql;

/** Thrown if rewriting a client's SQL text would need more memory or time than one session is allowed. */
public final class TextTooLargeException extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final int MAX_CHARS = 6 << 20;

    TextTooLargeException(String message) {
        super(message);
    }

    /**
     * Throws this exception if {@code count} exceeds {@code limit}.
     *
     * @param unit the plural name of the counted items, for the message
     */
    public static void check(long count, int limit, String unit) {
        if (count > limit) {
            throw new TextTooLargeException("it needs more than " + limit + " " + unit);
        }
    }

    /** Throws this exception if the rewritten text has grown too long. */
    public static void check(CharSequence rewritten) {
        check(rewritten.length(), MAX_CHARS, "bytes");
    }
}
