package io.shareddb.proxy.mysql.state;

import io.shareddb.proxy.mysql.sql.Statement;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The prepared statements of a session, indexed by the ids that its client sees. Event loop only. */
public final class PreparedStatements {
    /** The id with which MariaDB refers to the most recently prepared statement. */
    private static final long LAST_PREPARED_ID = 0xffff_ffffL;

    private final Map<Long, PreparedStatement> statements = new HashMap<>();
    private long nextId = 1;
    private long retainedBytes;
    private @Nullable PreparedStatement last;

    /** Registers a statement under a new id. The parameters are those of the {@link PreparedStatement} constructor. */
    public PreparedStatement add(
            Statement statement, byte @Nullable [] sql, String database, int parameterCount, boolean queryAttributes) {
        while (nextId == LAST_PREPARED_ID || nextId == 0 || statements.containsKey(nextId)) {
            nextId = (nextId + 1) & LAST_PREPARED_ID;
        }
        PreparedStatement added =
                new PreparedStatement(nextId, statement, sql, database, parameterCount, queryAttributes);
        nextId = (nextId + 1) & LAST_PREPARED_ID;
        statements.put(added.id(), added);
        last = added;
        return added;
    }

    /** Returns the statement with this id, or null if there is none. */
    @Nullable
    public PreparedStatement find(long id) {
        return id == LAST_PREPARED_ID ? last : statements.get(id);
    }

    /** Clears the most recently prepared statement after a prepare has failed. */
    public void clearLast() {
        last = null;
    }

    /** Removes {@code statement} from this session and releases its long data. */
    public void remove(PreparedStatement statement) {
        statements.remove(statement.id());
        statement.clearLongData();
        retainedBytes += statement.recount(true);
        if (last == statement) {
            last = null;
        }
    }

    /** Returns whether the next execution of any statement needs long data that only an engine has. */
    boolean hasLongDataAtEngine() {
        return !statements.isEmpty()
                && statements.values().stream().anyMatch(statement -> statement.longDataBackend() != null);
    }

    public int count() {
        return statements.size();
    }

    /** Removes all statements and releases their long data. */
    public void clear() {
        statements.values().forEach(PreparedStatement::clearLongData);
        statements.clear();
        retainedBytes = 0;
        last = null;
    }

    /** Updates {@link #retainedBytes} after {@code statement} was added or has changed. */
    public void recount(PreparedStatement statement) {
        if (statements.containsKey(statement.id())) {
            retainedBytes += statement.recount(false);
        }
    }

    long retainedBytes() {
        return retainedBytes;
    }
}
