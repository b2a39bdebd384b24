package io.shareddb.engine.mysql.query;

import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.engine.sql.ColumnSql;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The SQL expressions for a MariaDB or MySQL column.
 *
 * @param type the column type, for example {@code int(10) unsigned}
 * @param charset the character set; empty if the column has none
 */
record MySqlColumn(String name, String type, String charset) implements ColumnSql {
    private static final long DAY_SECONDS = 86_400;

    /** Engines compare these types differently from how they sort them, or sort them by a prefix only. */
    private static final Set<String> NON_CURSOR_TYPES = Set.of(
            "enum", "set", "tinytext", "text", "mediumtext", "longtext", "tinyblob", "blob", "mediumblob", "longblob");

    /** The API's sessions sort by the first 16 KB of a value, which is enough for 999 characters in any collation. */
    private static final Pattern LONG_STRING = Pattern.compile("var(?:char|binary)\\(\\d{4}");

    @Override
    public String quotedName() {
        return Quoting.identifier(name);
    }

    @Override
    public String displayedValue() {
        // A FLOAT is displayed with six digits.
        return type.startsWith("float") ? format("CAST(CAST(%s AS CHAR) AS DOUBLE)") : quotedName();
    }

    @Override
    public String contains() {
        return format("LOCATE(?, %s) > 0");
    }

    @Override
    public boolean holdsLongValues() {
        return Stream.of("text", "blob", "json").anyMatch(baseType()::endsWith);
    }

    @Override
    public String prefix(int length) {
        return format("LEFT(%s, " + length + ")");
    }

    @Override
    public String valueAndLength(int maxBytes, int prefixLength) {
        return format(
                "LEFT(%s, IF(LENGTH(%s) > " + maxBytes + ", " + prefixLength + ", " + maxBytes + ")), LENGTH(%s)");
    }

    @Override
    public boolean mayLoseCharacters() {
        return !charset.isEmpty() && !charset.matches("utf8.*|latin1|binary");
    }

    @Override
    public String exactText() {
        return format("CAST(CONVERT(%s USING utf8mb4) AS BINARY)");
    }

    @Override
    public String roundTripCondition() {
        return format(
                "CAST(CONVERT(CONVERT(%s USING utf8mb4) USING " + charset + ") AS BINARY) <=> CAST(%s AS BINARY)");
    }

    @Override
    public String sortTerm(boolean descending) {
        return quotedName() + (descending ? " DESC" : "");
    }

    @Override
    public boolean comparesAsSorted() {
        return !NON_CURSOR_TYPES.contains(baseType())
                && !LONG_STRING.matcher(type).lookingAt();
    }

    @Override
    public Optional<String> epochSeconds() {
        return type.startsWith("timestamp")
                ? Optional.of(format("IF(%s IS NULL, NULL, IFNULL(UNIX_TIMESTAMP(%s), 0))"))
                : Optional.empty();
    }

    @Override
    public Optional<String> indexBound(long seconds, boolean descending) {
        long bound = seconds + (descending ? DAY_SECONDS : -DAY_SECONDS);
        if (bound > Integer.MAX_VALUE) {
            return Optional.empty();
        }
        String time = "FROM_UNIXTIME(" + bound + ")";
        return Optional.of(format(descending ? "(%s <= " + time + " OR %s IS NULL)" : "%s >= " + time));
    }

    private String baseType() {
        return type.split("[( ]", 2)[0];
    }

    /** Replaces each {@code %s} in {@code template} with the quoted name. */
    private String format(String template) {
        return template.replace("%s", quotedName());
    }
}
