package io.shareddb.engine.mysql.catalog;

import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.sql.Quoting;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Corrects the labels and defaults that {@code SHOW CREATE TABLE} prints inexactly. Engines print a character that
 * {@code utf8mb3} lacks as a question mark, and round a {@code FLOAT} to six digits. Stateless.
 */
public final class ExactColumns {
    private static final String LABEL_TABLE = "mysql.shareddb_label";
    private static final String STRING = "(?:'(?:[^'\\\\]++|\\\\.)*+')++";
    private static final String COLUMN = "(?md)^  (?<name>(?:`[^`]*+`)++) ";
    private static final Pattern LABEL = Pattern.compile(STRING);
    private static final Pattern LABELS =
            Pattern.compile(COLUMN + "(?<type>enum|set)\\((?<value>(?:" + STRING + ",?+)++)(?=\\))");
    private static final Pattern TEXT_DEFAULT = Pattern.compile(COLUMN + "(?:(?:var)?char|enum|set)\\((?:" + STRING
            + "|[^')])*+\\)[^'(\\n]*? DEFAULT (?<value>" + STRING + ")");
    private static final Pattern FLOAT_DEFAULT =
            Pattern.compile(COLUMN + "float[^'(\\n]*? DEFAULT (?<value>'?-?\\d[\\d.e+-]*+'?)");

    /** A hexadecimal literal with the first byte of a character that needs four bytes in UTF-8. */
    private static final Pattern SUPPLEMENTARY = Pattern.compile("X'(?:(?!F[0-4])[0-9A-F]{2})*+F[0-4]");

    private ExactColumns() {}

    /** Returns the table's {@code definition} with exact literals. May wait for a write lock on the table. */
    public static String correct(AdminSession session, String quotedTable, String definition) {
        // The join yields one row with the table's column types, even if the table is empty.
        String from = " FROM (SELECT 1) AS shareddb_row LEFT JOIN " + quotedTable + " AS t ON FALSE";
        String sql = replaceValues(LABELS, definition, column -> labels(session, from, column));
        sql = replaceValues(
                TEXT_DEFAULT,
                sql,
                column -> column.group("value").contains("?")
                        ? "X'" + readDefault(session, from, column, "HEX(DEFAULT(v))") + "'"
                        : column.group("value"));
        return replaceValues(FLOAT_DEFAULT, sql, column -> floatDefault(session, from, column));
    }

    /** Returns whether the engine prints the table without a character or a digit. May wait for a write lock. */
    public static boolean hasInexactLiteral(AdminSession session, String quotedTable) {
        String definition = String.valueOf(
                session.values("SHOW CREATE TABLE " + quotedTable).get(0).get(1));
        String exact = correct(session, quotedTable, definition);
        return !literals(SUPPLEMENTARY, exact).equals(literals(SUPPLEMENTARY, definition))
                || !literals(FLOAT_DEFAULT, exact).equals(literals(FLOAT_DEFAULT, definition));
    }

    private static List<String> literals(Pattern pattern, String sql) {
        return pattern.matcher(sql).results().map(MatchResult::group).toList();
    }

    private static String replaceValues(Pattern pattern, String sql, Function<Matcher, String> replacement) {
        Matcher column = Pattern.compile(pattern + Quoting.OR_QUOTED).matcher(sql);
        return column.replaceAll(match -> column.group("name") == null
                ? "$0"
                : Matcher.quoteReplacement(
                        sql.substring(match.start(), column.start("value")) + replacement.apply(column)));
    }

    private static String labels(AdminSession session, String from, Matcher column) {
        List<String> labels = new ArrayList<>();
        for (MatchResult label : LABEL.matcher(column.group("value")).results().toList()) {
            String number =
                    Long.toUnsignedString(column.group("type").equals("set") ? 1L << labels.size() : labels.size() + 1);
            boolean inexact = label.group().contains("?");
            labels.add(inexact ? "X'" + readLabel(session, from, column.group("name"), number) + "'" : label.group());
        }
        return String.join(",", labels);
    }

    /** Returns a label in hexadecimal, by converting its number to the column's type. */
    private static String readLabel(AdminSession session, String from, String column, String number) {
        var converted = session.values("WITH RECURSIVE r (v, n) AS (SELECT t." + column + ", 0" + from
                + " UNION ALL SELECT " + number + ", 1 FROM r WHERE n = 0)"
                + " SELECT HEX(v) FROM r WHERE n = 1 AND NOT HEX(CONVERT(v USING utf8mb4)) <=> HEX('" + number + "')");
        if (!converted.isEmpty()) {
            return String.valueOf(converted.getFirst().getFirst());
        }
        // A recursive query needs no privilege, but MySQL 8 does not keep the column's type in it.
        session.execute("CREATE TEMPORARY TABLE " + LABEL_TABLE + " (n INT PRIMARY KEY) SELECT 0 AS n, t." + column
                + " AS v" + from);
        try {
            session.execute("UPDATE " + LABEL_TABLE + " SET v = " + number + " WHERE n = 0");
            return session.value("SELECT HEX(v) FROM " + LABEL_TABLE);
        } finally {
            session.execute("DROP TEMPORARY TABLE " + LABEL_TABLE);
        }
    }

    private static String floatDefault(AdminSession session, String from, Matcher column) {
        float printed = Float.parseFloat(column.group("value").replace("'", ""));
        if (printed == 0) {
            return column.group("value");
        }
        String exact = readDefault(session, from, column, "CAST(DEFAULT(v) AS DOUBLE)");
        return Float.parseFloat(exact) == printed ? column.group("value") : "'" + exact + "'";
    }

    /** Reads through a derived table, because the outer join alone makes the default of a NOT NULL column null. */
    private static String readDefault(AdminSession session, String from, Matcher column, String expression) {
        return session.value(
                "SELECT " + expression + " FROM (SELECT t." + column.group("name") + " AS v" + from + " LIMIT 1) AS d");
    }
}
