package io.shareddb.protocol.binlog;

/**
 * The type codes of binlog events. Codes from 160 up are specific to MariaDB. They are plain integers because events of
 * unknown types are forwarded.
 *
 * @see <a href="https://dev.mysql.com/doc/dev/mysql-server/latest/namespacemysql_1_1binlog_1_1event.html">manual</a>
 * @see "MariaDB documentation: Binlog Event Header"
 */
public final class EventType {
    /** A statement, such as DDL, {@code BEGIN}, or the {@code COMMIT} for non-transactional tables. */
    public static final int QUERY = 2;

    /** The last event of a file, if the server was shut down. */
    public static final int STOP = 3;
    /** The name of the next file. Each stream also starts with an artificial event of this type. */
    public static final int ROTATE = 4;
    /** The value of AUTO_INCREMENT or LAST_INSERT_ID in statement format. */
    public static final int INTVAR = 5;
    /** The seeds of RAND in statement format. */
    public static final int RAND = 13;
    /** A user variable in statement format. */
    public static final int USER_VAR = 14;
    /** The first event of a file, which describes the versions and the format of the following events. */
    public static final int FORMAT_DESCRIPTION = 15;
    /** The commit of a transaction. */
    public static final int XID = 16;
    /** A block of LOAD DATA in statement format. */
    public static final int BEGIN_LOAD_QUERY = 17;
    /** LOAD DATA in statement format. */
    public static final int EXECUTE_LOAD_QUERY = 18;
    /** Describes the table to which the following rows belong. */
    public static final int TABLE_MAP = 19;
    /** Inserted rows in MariaDB's format. */
    public static final int WRITE_ROWS_V1 = 23;
    /** Updated rows in MariaDB's format. */
    public static final int UPDATE_ROWS_V1 = 24;
    /** Deleted rows in MariaDB's format. */
    public static final int DELETE_ROWS_V1 = 25;

    /** Reports that the server has made changes that it could not log. */
    public static final int INCIDENT = 26;
    /** Signals that an idle stream is still alive. */
    public static final int HEARTBEAT = 27;
    /** MySQL: the text of the statement that produced the rows. */
    public static final int ROWS_QUERY = 29;
    /** Inserted rows in MySQL's format. */
    public static final int WRITE_ROWS = 30;
    /** Updated rows in MySQL's format. */
    public static final int UPDATE_ROWS = 31;
    /** Deleted rows in MySQL's format. */
    public static final int DELETE_ROWS = 32;
    /** MySQL: starts a transaction. */
    public static final int GTID = 33;
    /** MySQL: starts a transaction that has no GTID. */
    public static final int ANONYMOUS_GTID = 34;
    /** MySQL: the GTIDs of all earlier files. */
    public static final int PREVIOUS_GTIDS = 35;
    /** The end of the first phase of an XA transaction. */
    public static final int XA_PREPARE = 38;
    /** MySQL: updated rows with partial JSON updates. */
    public static final int PARTIAL_UPDATE_ROWS = 39;
    /** MySQL: a heartbeat that supports files larger than 4 GB. */
    public static final int HEARTBEAT_V2 = 41;
    /** MySQL: starts a transaction whose GTID has a tag. */
    public static final int GTID_TAGGED = 42;
    /** MariaDB: the text of the statement that produced the rows. */
    public static final int ANNOTATE_ROWS = 0xa0;
    /** MariaDB: the oldest file that recovery needs. */
    public static final int BINLOG_CHECKPOINT = 0xa1;
    /** MariaDB: starts a transaction. */
    public static final int MARIADB_GTID = 0xa2;
    /**
     * MariaDB: the last GTIDs before this file. As an artificial event, it reports where a requested position was
     * found.
     */
    public static final int MARIADB_GTID_LIST = 0xa3;
    /** MariaDB: the following events are encrypted; never sent to replicas. */
    public static final int START_ENCRYPTION = 0xa4;

    /** MariaDB: a {@link #QUERY} event whose text is compressed. */
    public static final int QUERY_COMPRESSED = 0xa5;

    private EventType() {}
}
