package io.shareddb.engine.mysql.catalog;

import io.shareddb.engine.mysql.sql.Quoting;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Interprets InnoDB's name for a table, which is {@code database/table} in the encoding of file names. Stateless.
 *
 * @see <a href="https://dev.mysql.com/doc/refman/8.4/en/identifier-mapping.html">manual</a>
 */
public final class InnoDbName {
    private static final Pattern PARTITION = Pattern.compile("(?i)#p#.*");
    private static final Pattern CODE_POINT = Pattern.compile("@([0-9a-f]{4})");

    /** The code of a letter from a table in the engine, which MySQL offers no function to decode. */
    private static final Pattern LETTER = Pattern.compile("@(?![0-9a-f]{4})..");

    private InnoDbName() {}

    public static String withoutPartition(String name) {
        return PARTITION.matcher(name).replaceFirst("");
    }

    /**
     * Returns the query for the table's database, its name and its {@code AUTO_INCREMENT} counter. The query may find
     * tables with similar names too.
     */
    public static String counterQuery(String name) {
        String[] parts = name.replace("@@@", "").split("/", 2); // This suffix marks a name that Windows reserves.
        // MySQL reports no counter before the first insert.
        return "SELECT table_schema, table_name, IFNULL(auto_increment, 1) FROM information_schema.TABLES WHERE "
                + match("table_schema", parts[0]) + " AND " + match("table_name", parts[parts.length - 1]);
    }

    private static String match(String column, String encoded) {
        if (!LETTER.matcher(encoded).find()) {
            return column + " = " + Quoting.string(decode(encoded));
        }
        // A letter with such a code has several bytes, so the length excludes names with an ASCII letter in its place.
        String pattern = decode(LETTER.matcher(encoded).replaceAll("_")).replace("\\", "_");
        return column + " LIKE " + Quoting.string(pattern) + " AND LENGTH(" + column + ") > CHAR_LENGTH(" + column
                + ")";
    }

    private static String decode(String encoded) {
        return CODE_POINT
                .matcher(encoded)
                .replaceAll(code -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 16))));
    }
}
