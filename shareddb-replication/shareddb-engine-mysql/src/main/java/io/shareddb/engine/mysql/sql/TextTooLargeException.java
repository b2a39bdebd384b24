package io.shareddb.engine.mysql.sql;

/** Rewriting a client's text would take more memory or time than one session may have. */
public final class TextTooLargeException extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final int MAX_CHARS = 6 << 20;

    TextTooLargeException(String message) {
        super(message);
    }

    /** Throws one if there are more than {@code limit} of {@code what}. */
    public static void check(long count, int limit, String what) {
        if (count > limit) {
            throw new TextTooLargeException("it needs more than " + limit + " " + what);
        }
    }

    /** Throws one if a text that is being written has become too long. */
    public static void check(CharSequence rewritten) {
        check(rewritten.length(), MAX_CHARS, "bytes");
    }
}
