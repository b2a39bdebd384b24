package io.shareddb.proxy.mysql.sql;

import io.shareddb.engine.mysql.sql.SqlTokens;
import io.shareddb.proxy.mysql.sql.Statement.Kind;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Caches the classification of statements by their normalized SQL, which is the text without its numbers and
 * single-quoted strings. A lookup takes a fraction of the time of a classification. Thread-safe.
 *
 * <p>Only plain reads and DML without comments, variables, backslashes, double quotes and semicolons are normalized,
 * because numbers and strings do not affect their classification. Do not use this cache for sessions with
 * {@code NO_BACKSLASH_ESCAPES}.
 */
public final class StatementShapes {
    private static final int MAX_LENGTH = 2_000; // The unit is characters.
    private static final int MAX_SHAPES = 1_000;
    private static final String NUMBER = "0";
    private static final String STRING = "''";

    private final ConcurrentHashMap<String, Statement> known = new ConcurrentHashMap<>();

    /** Returns the normalized form of {@code sql}, or empty if the text must be classified individually. */
    public static Optional<String> of(String sql) {
        // This loop runs for every query, so it avoids the work of the lexer by rejecting comments and escapes.
        int length = sql.length();
        if (length > MAX_LENGTH || !begins(sql)) {
            return Optional.empty();
        }
        StringBuilder shape = new StringBuilder(length);
        int kept = 0; // The text before this offset has been copied.
        int at = 0;
        while (at < length) {
            char c = sql.charAt(at);
            int start = at;
            if (SqlTokens.isWord(c)) {
                boolean digits = true;
                while (at < length && SqlTokens.isWord(sql.charAt(at))) {
                    digits &= SqlTokens.isDigit(sql.charAt(at++));
                }
                if (isWord(sql, start, at, "EXECUTE") || isWord(sql, start, at, "PREPARE")) {
                    return Optional.empty(); // These statements take their SQL from a string.
                }
                if (digits) {
                    shape.append(sql, kept, start).append(NUMBER);
                    kept = at;
                }
            } else if (c == '\'' || c == '`') {
                at = sql.indexOf(c, at + 1) + 1;
                if (at == 0 || (c == '\'' && hasBackslash(sql, start, at))) {
                    return Optional.empty();
                }
                if (c == '\'') {
                    shape.append(sql, kept, start).append(STRING);
                    kept = at;
                }
            } else if (needsReading(c, at + 1 < length ? sql.charAt(at + 1) : 0)) {
                return Optional.empty();
            } else {
                at++;
            }
        }
        return Optional.of(shape.append(sql, kept, length).toString());
    }

    private static boolean begins(String sql) {
        return switch (sql.isEmpty() ? 0 : sql.charAt(0)) {
            case 's', 'S' -> isAt(sql, 0, "SELECT");
            case 'i', 'I' -> isAt(sql, 0, "INSERT");
            case 'u', 'U' -> isAt(sql, 0, "UPDATE");
            case 'd', 'D' -> isAt(sql, 0, "DELETE");
            case 'r', 'R' -> isAt(sql, 0, "REPLACE");
            default -> false;
        };
    }

    private static boolean isWord(String sql, int start, int end, String word) {
        return end - start == word.length() && isAt(sql, start, word);
    }

    private static boolean isAt(String sql, int start, String word) {
        return sql.regionMatches(true, start, word, 0, word.length());
    }

    private static boolean hasBackslash(String sql, int start, int end) {
        int found = sql.indexOf('\\', start);
        return found >= 0 && found < end;
    }

    /** Detects variables, comments, further statements, and text whose tokens depend on the session's SQL mode. */
    private static boolean needsReading(char c, char next) {
        return c == '@' || c == '/' || c == '#' || c == ';' || c == '"' || c == '\\' || (c == '-' && next == '-');
    }

    /** Returns the cached classification for {@code shape}, if there is one. */
    public Optional<Statement> find(String shape) {
        return Optional.ofNullable(known.get(shape));
    }

    /** Caches a classification, unless it could differ for another statement with the same normalized SQL. */
    public void learn(String shape, Statement statement) {
        boolean plain = statement.kind() == Kind.READ || statement.kind() == Kind.CHANGE;
        if (!plain || statement.pins() || !statement.clears().isEmpty()) {
            return;
        }
        if (known.size() >= MAX_SHAPES) {
            known.clear(); // Entries that are still in use will soon be added again.
        }
        known.put(shape, statement);
    }
}
