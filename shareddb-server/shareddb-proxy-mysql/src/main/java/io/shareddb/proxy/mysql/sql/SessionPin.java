package io.shareddb.proxy.mysql.sql;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * State that a statement leaves in its engine session and that cannot be recreated on another connection. The session
 * stays on its connection while the state exists.
 *
 * @param reason the kind of state
 * @param name the name of the lock, table or other object; empty if it is irrelevant or unknown
 */
public record SessionPin(Reason reason, String name) {
    /** The wildcard that matches every name in {@link Statement#removesPins}. */
    static final String ANY_NAME = "*";

    /** The separator between a database name and a table name. */
    public static final char DATABASE_SEPARATOR = 0;

    /**
     * Records that a table was renamed. If the session has temporary tables, the renamed table may be one of them, and
     * the proxy can no longer tell which ones remain after a drop.
     */
    public static final SessionPin RENAMED_TABLE = new SessionPin(Reason.TEMPORARY_TABLE, "*renamed");

    /** The reason why a session is pinned to its connection to the leader. */
    public enum Reason {
        USER_VARIABLE,
        TEMPORARY_TABLE,
        /** A lock from {@code LOCK TABLES} or {@code FLUSH TABLES WITH READ LOCK}. */
        TABLE_LOCK,
        /** A lock from {@code GET_LOCK}. */
        NAMED_LOCK,
        /**
         * The session ran {@code FLUSH STATUS}, so one connection must count its further work. Like the counters, this
         * pin does not outlive the connection.
         */
        SESSION_STATUS,
        /** A statement prepared with the SQL command {@code PREPARE}. */
        SQL_STATEMENT,
        /** A {@code SET TRANSACTION}, which applies to the next transaction only. */
        NEXT_TRANSACTION,
        /** A variable whose value the proxy can read neither from the text nor from the engine. */
        SETTING,
        /** A procedure or function changed the session. The proxy learns this when the engine reports it. */
        ROUTINE,
        /** A value set with {@code LAST_INSERT_ID(value)}. */
        INSERT_ID,
        /** A statement that is too long to be analyzed completely or to be prepared again. */
        LONG_STATEMENT,
        /** A protocol command enabled or disabled multi-statement support. */
        PROTOCOL_OPTION,
        /** A statement that the proxy does not recognize. */
        UNKNOWN_STATEMENT;

        /** Returns the name that is shown to users and in metrics. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Returns the labels of all reasons. */
        public static List<String> labels() {
            return Stream.of(values()).map(Reason::label).toList();
        }
    }

    /** Returns a pin without a name. */
    public static SessionPin of(Reason reason) {
        return new SessionPin(reason, "");
    }

    /** Returns whether this pin is a {@code GET_LOCK} with a known name. */
    public boolean isLockWithName() {
        return reason == Reason.NAMED_LOCK && !name.isEmpty() && !name.equals(ANY_NAME);
    }

    /** Returns whether this pin, as an element of {@link Statement#removesPins}, removes {@code other}. */
    public boolean clears(SessionPin other) {
        return reason == other.reason && (name.equals(ANY_NAME) || name.equals(other.name));
    }

    /** Returns whether this pin may remove {@code other}, given that either table name may lack its database. */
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
