package io.shareddb.engine.mysql.history;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies a transaction by a savepoint that is set just before the commit. Engines write savepoints to the binlog,
 * so the log contains the marker if and only if it contains the transaction. A marker needs no privilege and no table.
 *
 * @param id 32 hexadecimal digits
 */
public record CommitMarker(String id) {
    private static final String PREFIX = "shareddb_";
    private static final Pattern SAVEPOINT_PATTERN =
            Pattern.compile("SAVEPOINT [`\"]?" + PREFIX + "([0-9a-f]{32})[`\"]?");

    /**
     * Returns the statement that sets the marker. The engine logs it only if the transaction has already changed rows.
     */
    public String sql() {
        return "SAVEPOINT " + PREFIX + id;
    }

    static Optional<CommitMarker> parse(String statement) {
        Matcher matcher = SAVEPOINT_PATTERN.matcher(statement);
        return matcher.matches() ? Optional.of(new CommitMarker(matcher.group(1))) : Optional.empty();
    }
}
