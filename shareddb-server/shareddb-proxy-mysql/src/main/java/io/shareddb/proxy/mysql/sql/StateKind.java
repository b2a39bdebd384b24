package io.shareddb.proxy.mysql.sql;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * All state that a session or a transaction can have on MariaDB and MySQL, and its fate when the session loses its
 * engine connection. The test that generates sessions needs templates for each entry.
 *
 * @see "MySQL C API: mysql_reset_connection(), and Automatic Reconnection Control"
 * @see "MySQL Reference Manual: Information Functions, and The MySQL Diagnostics Area"
 * @see "MariaDB Server Documentation: PREVIOUS VALUE FOR, and CREATE PACKAGE BODY"
 */
public enum StateKind {
    /** The default database. {@code DATABASE()} is refused if it has been dropped meanwhile. */
    DATABASE(Fate.CARRIED_OVER),
    /** The session variables, including the character sets, and the defaults and roles of the login. */
    SYSTEM_VARIABLE(Fate.CARRIED_OVER),
    /** A statement from {@code COM_STMT_PREPARE}, with its parameter types. */
    PREPARED_STATEMENT(Fate.CARRIED_OVER),
    /** Uncommitted changes, row locks, savepoints and the snapshot. */
    TRANSACTION(Fate.ROLLS_BACK),
    CURSOR(Fate.ROLLS_BACK),
    /** A parameter from {@code COM_STMT_SEND_LONG_DATA} that was too long for the proxy's buffer. */
    LONG_DATA(Fate.ROLLS_BACK),
    /** After a switchover, a plain {@code SHOW WARNINGS} still lists them, unless they are too long. */
    WARNINGS(Fate.USE_IS_REFUSED),
    ROW_COUNT(Fate.USE_IS_REFUSED),
    FOUND_ROWS(Fate.USE_IS_REFUSED),
    /** {@code LAST_INSERT_ID()}. A switchover or a release of the connection carries it over. */
    INSERT_ID(Fate.USE_ENDS_SESSION),
    /** MariaDB's {@code LASTVAL} of each sequence, which no statement can restore. */
    SEQUENCE_VALUE(Fate.USE_ENDS_SESSION),
    /** MariaDB's {@code @@last_gtid}. */
    LAST_GTID(Fate.USE_ENDS_SESSION),
    /** A switchover carries the user variables over if they are few and small, and their names are known. */
    USER_VARIABLE(Fate.ENDS_SESSION),
    TEMPORARY_TABLE(Fate.ENDS_SESSION),
    /** A lock from {@code LOCK TABLES}, {@code LOCK INSTANCE} or {@code FLUSH TABLES WITH READ LOCK}. */
    TABLE_LOCK(Fate.ENDS_SESSION),
    /** A lock from {@code GET_LOCK}. */
    NAMED_LOCK(Fate.ENDS_SESSION),
    /** The status counters after {@code FLUSH STATUS}. Before it, they describe one engine connection. */
    SESSION_STATUS(Fate.ENDS_SESSION),
    /** A statement prepared with the SQL command {@code PREPARE}. */
    SQL_STATEMENT(Fate.ENDS_SESSION),
    /** A {@code SET TRANSACTION}, which applies to the next transaction only. */
    NEXT_TRANSACTION(Fate.ENDS_SESSION),
    /** A role, a resource group, a profile, a random seed, a fixed time, or a variable whose value is unknown. */
    SETTING(Fate.ENDS_SESSION),
    /** Any state that a stored program has left, including the variables of a package. */
    ROUTINE(Fate.ENDS_SESSION),
    /** A statement that is too long to be analyzed completely or to be prepared again. */
    LONG_STATEMENT(Fate.ENDS_SESSION),
    /** A protocol command enabled or disabled multi-statement support. */
    PROTOCOL_OPTION(Fate.ENDS_SESSION),
    /** The state of {@code XA}, {@code HANDLER}, {@code BACKUP} or any statement that the proxy does not recognize. */
    UNKNOWN_STATEMENT(Fate.ENDS_SESSION);

    /** The effect of a lost engine connection. */
    public enum Fate {
        /** The proxy restores the state on the next connection. */
        CARRIED_OVER,
        /** The next use gets error 1213, and ends any transaction. */
        ROLLS_BACK,
        /** Each use gets error 1235 or a notice, until a statement replaces the state. */
        USE_IS_REFUSED,
        /** A use gets error 1053, unless the engine shows that the session has set the value again. */
        USE_ENDS_SESSION,
        /** The state pins the session to its connection, and the next command gets error 1053. */
        ENDS_SESSION
    }

    private final Fate fate;

    StateKind(Fate fate) {
        this.fate = fate;
    }

    public Fate fate() {
        return fate;
    }

    /** Returns the name that is shown to users and in metrics. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the labels of the kinds that pin a session. */
    public static List<String> pinLabels() {
        return Stream.of(values())
                .filter(kind -> kind.fate == Fate.ENDS_SESSION)
                .map(StateKind::label)
                .toList();
    }
}
