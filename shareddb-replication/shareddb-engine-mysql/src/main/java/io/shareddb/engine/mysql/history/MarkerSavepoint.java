package io.shareddb.engine.mysql.history;

import io.shareddb.engine.history.changes.CommitMarker;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Represents a {@link CommitMarker} as a savepoint. Engines write savepoints to the binlog, and a savepoint needs no
 * privilege and no table. Stateless.
 */
public final class MarkerSavepoint {
    private static final String PREFIX = "shareddb_";
    private static final Pattern SAVEPOINT_PATTERN =
            Pattern.compile("SAVEPOINT [`\"]?" + PREFIX + "([0-9a-f]{32})[`\"]?");

    private MarkerSavepoint() {}

    /**
     * Returns the statement that sets the marker. The engine logs it only if the transaction has already changed rows.
     */
    public static String sql(CommitMarker marker) {
        return "SAVEPOINT " + PREFIX + marker.id();
    }

    static Optional<CommitMarker> parse(String statement) {
        Matcher matcher = SAVEPOINT_PATTERN.matcher(statement);
        return matcher.matches() ? Optional.of(new CommitMarker(matcher.group(1))) : Optional.empty();
    }
}
