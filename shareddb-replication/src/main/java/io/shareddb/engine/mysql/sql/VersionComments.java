package io.shareddb.engine.mysql.sql;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the executable comments that MariaDB skips: those for MySQL 5.7 and later, and those for a version that no
 * MariaDB has reached. {@link SqlTokens} would take their content for SQL. Stateless.
 *
 * @see <a href="https://mariadb.com/kb/en/comment-syntax/">manual</a>
 */
public final class VersionComments {
    private static final String MARK = "/[*](?:!(?:50[7-9]\\d\\d|5[1-9]\\d{3}|[6-9]\\d{4})|M?![3-9]\\d{5})(?!\\d)";
    private static final Pattern HINT = Pattern.compile(MARK);
    private static final Pattern WITH_ESCAPES =
            commentOrQuoted("'(?:[^'\\\\]++|\\\\.)*+'?|\"(?:[^\"\\\\]++|\\\\.)*+\"?");
    private static final Pattern WITHOUT_ESCAPES = commentOrQuoted("'[^']*+'?|\"[^\"]*+\"?");

    private VersionComments() {}

    private static Pattern commentOrQuoted(String strings) {
        return Pattern.compile(
                "(?:(?<mark>" + MARK + ")|/[*](?!M?!)).*?(?:[*]/|\\z)|(?:#|--\\s)[^\\n]*+|`[^`]*+`?|" + strings,
                Pattern.DOTALL);
    }

    /** {@code sql} with ordinary comments of the same length in their place. */
    public static String asMariaDbReads(String sql, boolean backslashEscapes) {
        if (!HINT.matcher(sql).find()) {
            return sql;
        }
        StringBuilder out = new StringBuilder(sql);
        Matcher found = (backslashEscapes ? WITH_ESCAPES : WITHOUT_ESCAPES).matcher(sql);
        while (found.find()) {
            if (found.start("mark") >= 0) {
                out.setCharAt(sql.indexOf('!', found.start()), ' ');
            }
        }
        return out.toString();
    }
}
