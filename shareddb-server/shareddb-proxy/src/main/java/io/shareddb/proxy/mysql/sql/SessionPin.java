package io.shareddb.proxy.mysql.sql;

import java.util.Locale;
import java.util.Set;

/**
 * Something that a statement leaves in its engine session and that cannot be made again elsewhere. As long as it is
 * there, the session stays on that connection.
 *
 * @param reason what it is
 * @param name which one; empty where that does not matter or is not known
 */
public record SessionPin(Reason reason, String name) {
    /** Stands for every name in {@link Statement#clears}. */
    static final String ALL = "*";

    /** Between the names of a database and a table. */
    public static final char IN_DATABASE = 0;

    /**
     * A table has another name now. Where the session has temporary tables it may have been one of them, and which one
     * is left when one is dropped is not known any more.
     */
    public static final SessionPin RENAMED_TABLE = new SessionPin(Reason.TEMPORARY_TABLE, "*renamed");

    /** Why a session is tied to its connection to the leader. */
    public enum Reason {
        USER_VARIABLE,
        TEMPORARY_TABLE,
        /** {@code LOCK TABLES}, {@code FLUSH TABLES WITH READ LOCK}. */
        TABLE_LOCK,
        /** {@code GET_LOCK}. */
        NAMED_LOCK,
        /**
         * {@code FLUSH STATUS}: what the session does from then on is counted in one place. Does not outlive the
         * connection, as counters do not.
         */
        SESSION_STATUS,
        /** {@code PREPARE} in SQL. */
        SQL_STATEMENT,
        /** {@code SET TRANSACTION}: for the next transaction only. */
        NEXT_TRANSACTION,
        /** A variable whose value is neither in the text nor to be had from the engine. */
        SETTING,
        /** A procedure or function changed something in the session: known once the engine reports it. */
        ROUTINE,
        /** {@code LAST_INSERT_ID(value)}. */
        INSERT_ID,
        /** Too long to be looked at as a whole, or to be prepared again. */
        LONG_STATEMENT,
        /** Several statements were switched on or off with a command of their own. */
        PROTOCOL_OPTION,
        /** A statement that the proxy does not know. */
        UNKNOWN_STATEMENT;

        /** As people and metrics see it. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Of something that has no name. */
    public static SessionPin of(Reason reason) {
        return new SessionPin(reason, "");
    }

    /** {@code GET_LOCK} with a name that is known. */
    public boolean isLockWithName() {
        return reason == Reason.NAMED_LOCK && !name.isEmpty() && !name.equals(ALL);
    }

    /** Whether this, in {@link Statement#clears}, means {@code other}. */
    public boolean clears(SessionPin other) {
        return reason == other.reason && (name.equals(ALL) || name.equals(other.name));
    }

    /** The same where one of two names of a table may lack its database. */
    boolean mayClear(SessionPin other) {
        return clears(other) || (reason == other.reason && (name.endsWith(other.name) || other.name.endsWith(name)));
    }

    /** Returns an estimate of the heap that {@code pins} occupy in a set, in bytes. */
    public static long retainedBytes(Set<SessionPin> pins) {
        long bytes = 0;
        for (SessionPin pin : pins) {
            bytes += 128 + pin.name().length();
        }
        return bytes;
    }
}
