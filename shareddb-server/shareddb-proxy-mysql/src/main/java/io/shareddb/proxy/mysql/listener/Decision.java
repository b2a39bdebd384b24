package io.shareddb.proxy.mysql.listener;

import java.util.Objects;

/** A listener's verdict on one statement. Immutable. */
public sealed interface Decision {
    /** Lets the statement run unchanged. */
    static Decision allow() {
        return new Allow();
    }

    /** Answers with error 1235 and SQLSTATE {@code 42000}. The session and its transaction stay open. */
    static Decision refuse(String message) {
        return new Refuse(1235, "42000", message);
    }

    /**
     * Runs {@code sql} instead. A prepared statement must keep its placeholders. The client gets error 1235 if the
     * original has more than 1 MB, if {@code sql} has more than 2 MB, or if the client's character set cannot express
     * either one exactly.
     */
    static Decision rewrite(String sql) {
        return new Rewrite(sql);
    }

    /** See {@link #allow}. */
    record Allow() implements Decision {}

    /**
     * A refusal with an error of the listener's choice.
     *
     * @param code the error number, from 1000 to 1999 or from 3000 to 65534; drivers reserve the others
     * @param sqlState five digits or capital letters
     */
    record Refuse(int code, String sqlState, String message) implements Decision {
        public Refuse {
            if (code < 1000 || code / 1000 == 2 || code > 65_534 || !sqlState.matches("[0-9A-Z]{5}")) {
                throw new IllegalArgumentException(
                        "error: " + code + " " + sqlState + " (expected: a server's error number and an SQLSTATE)");
            }
            Objects.requireNonNull(message, "message");
        }
    }

    /** See {@link #rewrite}. */
    record Rewrite(String sql) implements Decision {
        public Rewrite {
            Objects.requireNonNull(sql, "sql");
        }
    }
}
