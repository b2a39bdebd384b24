package io.shareddb.engine.mysql.history;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names a transaction from within: a savepoint that is set just before the commit. Engines write savepoints to their
 * binlog, so the log has the name if and only if it has the transaction. It needs no privilege and no table.
 *
 * @param id 32 hexadecimal digits
 */
public record CommitMarker(String id) {
    private static final String PREFIX = "shareddb_";
    private static final Pattern LOGGED = Pattern.compile("SAVEPOINT [`\"]?" + PREFIX + "([0-9a-f]{32})[`\"]?");

    /** What sets it. It is logged only if the transaction has changed rows before. */
    public String sql() {
        return "SAVEPOINT " + PREFIX + id;
    }

    static Optional<CommitMarker> in(String statement) {
        Matcher logged = LOGGED.matcher(statement);
        return logged.matches() ? Optional.of(new CommitMarker(logged.group(1))) : Optional.empty();
    }
}
