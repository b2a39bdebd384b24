package io.shareddb.proxy.mysql.sql;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.shareddb.engine.mysql.sql.HintScanner;
import io.shareddb.engine.mysql.sql.SqlTokens;
import io.shareddb.proxy.mysql.sql.Statement.Kind;
import java.util.List;
import java.util.Optional;

/**
 * Caches the classification of statements by their normalized SQL, which is the text without its numbers,
 * single-quoted strings and plain comments. A lookup takes a fraction of the time of a classification. Thread-safe.
 *
 * <p>Only plain reads and DML without other comments, variables, backslashes, double quotes and semicolons are
 * normalized, because numbers and strings do not affect their classification. The plain statements that begin and end a
 * transaction are cached by their text. A long statement is normalized only if most of it consists of strings or {@link
 * LiteralRows}. Do not use this cache for sessions with {@code NO_BACKSLASH_ESCAPES}.
 */
public final class ClassificationCache {
    private static final int MAX_LENGTH = 2_000; // The unit is characters.
    private static final int MAX_BYTES = 1 << 20;
    private static final int ENTRY_BYTES = 200;
    private static final String NUMBER = "0";
    private static final String STRING = "''";
    private static final String ROWS = " (...)";
    /** The space excludes executable comments and the hints of optimizers. */
    private static final String PLAIN_COMMENT = "/* ";

    private static final HintScanner SPECIAL_IN_COMMENT = new HintScanner(List.of(ProxyStatement.PREFIX, "/*"));

    private final Cache<String, Statement> cache = Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumWeight(MAX_BYTES)
            .weigher((String sql, Statement statement) -> ENTRY_BYTES + sql.length())
            .build();

    /** Returns the normalized form of {@code sql}, or empty if the text must be classified individually. */
    public static Optional<String> normalize(String sql) {
        // This loop runs for every query, so it avoids the work of the lexer by rejecting escapes.
        int length = sql.length();
        if (!startsWithCacheableKeyword(sql)) {
            return isTransactionBoundary(sql) ? Optional.of(sql) : Optional.empty();
        }
        StringBuilder normalizedSql = new StringBuilder(Math.min(length, MAX_LENGTH));
        int copied = 0; // The text before this offset has been copied.
        int position = 0;
        int limit = MAX_LENGTH; // The limit grows by the length of the skipped strings and rows.
        int backslash = -1; // The offset of the next backslash, which is searched only when a string begins.
        boolean rowsSkipped = false;
        while (position < length && position < limit) {
            char c = sql.charAt(position);
            int start = position;
            if (SqlTokens.isWordChar(c)) {
                boolean digits = true;
                while (position < length && SqlTokens.isWordChar(sql.charAt(position))) {
                    digits &= SqlTokens.isDigit(sql.charAt(position++));
                }
                if (isWord(sql, start, position, "EXECUTE") || isWord(sql, start, position, "PREPARE")) {
                    return Optional.empty(); // These statements take their SQL from a string.
                }
                // After the dot of a qualified name, digits are a name too.
                if (digits && (sql.charAt(start - 1) != '.' || copied == start - 1)) {
                    normalizedSql.append(sql, copied, start).append(NUMBER);
                    copied = position;
                } else if (length > MAX_LENGTH && !rowsSkipped && isWord(sql, start, position, "VALUES")) {
                    int rowsEnd = LiteralRows.skip(sql, position);
                    if (rowsEnd > position) {
                        normalizedSql.append(sql, copied, position).append(ROWS);
                        rowsSkipped = true;
                        limit += rowsEnd - position;
                        position = rowsEnd;
                        copied = position;
                    }
                }
            } else if (c == '\'' || c == '`') {
                position = sql.indexOf(c, position + 1) + 1;
                if (c == '\'' && backslash < start) {
                    backslash = nextBackslash(sql, start);
                }
                if (position == 0 || (c == '\'' && backslash < position)) {
                    return Optional.empty();
                }
                if (c == '\'') {
                    normalizedSql.append(sql, copied, start).append(STRING);
                    limit += position - start - STRING.length();
                    copied = position;
                }
            } else if (c == '/' && sql.startsWith(PLAIN_COMMENT, position)) {
                position = endOfPlainComment(sql, position);
                if (position < 0) {
                    return Optional.empty();
                }
                normalizedSql.append(sql, copied, start).append(' ');
                copied = position;
            } else if (preventsCaching(c, position + 1 < length ? sql.charAt(position + 1) : 0)) {
                return Optional.empty();
            } else {
                position++;
            }
        }
        return length > limit
                ? Optional.empty()
                : Optional.of(normalizedSql.append(sql, copied, length).toString());
    }

    /** Returns the offset after the comment, or -1 if it is unterminated, is nested or may address the proxy. */
    private static int endOfPlainComment(String sql, int start) {
        int end = sql.indexOf("*/", start + 2);
        return end < 0 || SPECIAL_IN_COMMENT.occursIn(sql.substring(start + 2, end + 1)) ? -1 : end + 2;
    }

    private static boolean startsWithCacheableKeyword(String sql) {
        return switch (sql.isEmpty() ? 0 : sql.charAt(0)) {
            case 's', 'S' -> matchesAt(sql, 0, "SELECT");
            case 'i', 'I' -> matchesAt(sql, 0, "INSERT");
            case 'u', 'U' -> matchesAt(sql, 0, "UPDATE");
            case 'd', 'D' -> matchesAt(sql, 0, "DELETE");
            case 'r', 'R' -> matchesAt(sql, 0, "REPLACE");
            default -> false;
        };
    }

    private static boolean isTransactionBoundary(String sql) {
        return sql.equalsIgnoreCase("BEGIN")
                || sql.equalsIgnoreCase("COMMIT")
                || sql.equalsIgnoreCase("ROLLBACK")
                || sql.equalsIgnoreCase("START TRANSACTION");
    }

    private static boolean isWord(String sql, int start, int end, String word) {
        return end - start == word.length() && matchesAt(sql, start, word);
    }

    private static boolean matchesAt(String sql, int start, String word) {
        return sql.regionMatches(true, start, word, 0, word.length());
    }

    private static int nextBackslash(String sql, int start) {
        int found = sql.indexOf('\\', start);
        return found < 0 ? sql.length() : found;
    }

    /** Detects variables, comments, further statements, and text whose tokens depend on the session's SQL mode. */
    private static boolean preventsCaching(char c, char next) {
        return c == '@' || c == '/' || c == '#' || c == ';' || c == '"' || c == '\\' || (c == '-' && next == '-');
    }

    /** Returns the cached classification for {@code normalizedSql}, if there is one. */
    public Optional<Statement> find(String normalizedSql) {
        return Optional.ofNullable(cache.getIfPresent(normalizedSql));
    }

    /** Caches a classification, unless it could differ for another statement with the same normalized SQL. */
    public void put(String normalizedSql, Statement statement) {
        // The pins of a read or of DML may contain its literals, such as the name of a lock.
        boolean usesPins = statement.mayPin() || !statement.removesPins().isEmpty();
        boolean plain = (statement.kind() == Kind.READ || statement.kind() == Kind.DML) && !usesPins;
        if (plain || isTransactionBoundary(normalizedSql)) {
            cache.put(normalizedSql, statement);
        }
    }
}
