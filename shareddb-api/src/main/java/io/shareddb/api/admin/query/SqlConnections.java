package io.shareddb.api.admin.query;

import io.shareddb.api.admin.Caller;
import java.sql.SQLException;
import java.time.Duration;

/** Opens sessions on the database on behalf of callers. Thread-safe. */
@FunctionalInterface
public interface SqlConnections {
    /**
     * A session with what the caller may do: the rights of its account, else those of its scope. Blocks.
     *
     * @throws SQLException if the database refuses it
     * @throws io.shareddb.api.admin.ProblemException if there are too many already
     */
    SqlSession open(Caller caller, Options options) throws SQLException;

    /** The same for a session that may send {@code BINLOG} statements. It must never execute a caller's own SQL. */
    default SqlSession openForReplay(Caller caller, Options options) throws SQLException {
        return open(caller, options);
    }

    /**
     * How a session is to be.
     *
     * @param database the default one; empty for none
     * @param write it may change something; if not, nothing that is executed in it can
     * @param consistency what reads see at least, as {@code shareddb_consistency} takes it; empty for the node's
     *     default
     * @param limit for each statement; the session is of no use after it
     */
    record Options(String database, boolean write, String consistency, Duration limit) {
        private static final Duration USUAL_LIMIT = Duration.ofSeconds(30);

        /** Reads what this node has acknowledged to anybody. */
        public static Options reading() {
            return new Options("", false, "node", USUAL_LIMIT);
        }

        /** Reads and writes. */
        public static Options writing() {
            return new Options("", true, "node", USUAL_LIMIT);
        }
    }
}
