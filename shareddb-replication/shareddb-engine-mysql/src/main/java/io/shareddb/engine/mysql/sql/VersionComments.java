package io.shareddb.engine.mysql.sql;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the executable comments that MariaDB skips: those for MySQL 5.7 and later, and those for a version that no
 * MariaDB release has reached. {@link SqlTokens} would otherwise treat their content as SQL. Stateless.
 *
 * @see <a href="https://mariadb.com/kb/en/comment-syntax/">manual</a>
 */
public final class VersionComments {
    private static final Pattern SKIPPED_MARKER =
            Pattern.compile("/[*](?:!(?:50[7-9]\\d\\d|5[1-9]\\d{3}|[6-9]\\d{4})|M?![3-9]\\d{5})(?!\\d)");

    private VersionComments() {}

    /** Replaces each executable comment that MariaDB skips with an ordinary comment of the same length. */
    public static String disableSkippedByMariaDb(String sql, boolean backslashEscapes) {
        Matcher marker = SKIPPED_MARKER.matcher(sql);
        if (!marker.find()) {
            return sql;
        }
        StringBuilder out = new StringBuilder(sql);
        SqlTokens tokens = new SqlTokens(sql, backslashEscapes);
        while (tokens.advanceWithComments() != SqlTokens.Kind.END) {
            if (tokens.opensExecutableComment()
                    && marker.region(tokens.begin(), tokens.mark()).lookingAt()) {
                out.setCharAt(sql.indexOf('!', tokens.begin()), ' ');
                tokens.skipExecutableComment();
            }
        }
        return out.toString();
    }
}
