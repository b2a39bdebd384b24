package io.shareddb.protocol.capability;

/**
 * A flag with which the server reports the session's status after a statement.
 *
 * @see
 *     <a href=
 * "https://dev.mysql.com/doc/dev/mysql-server/latest/mysql__com_8h.html#a1d854e841086925be1883e4d7b4e8cad">manual</a>
 */
public enum StatusFlag {
    /**
     * A transaction is open. The flag is set immediately after {@code BEGIN}, or by the first statement if
     * {@code autocommit=0}.
     */
    IN_TRANSACTION(0x0001),
    /** {@code autocommit} is on. */
    AUTOCOMMIT(0x0002),
    /** Another result of the same command follows. */
    MORE_RESULTS(0x0008),
    /** No good index was used. */
    NO_GOOD_INDEX_USED(0x0010),
    /** No index was used. */
    NO_INDEX_USED(0x0020),
    /** A cursor is open. The client retrieves its rows with {@code COM_STMT_FETCH}. */
    CURSOR_EXISTS(0x0040),
    /** The last row of a cursor was sent. */
    LAST_ROW_SENT(0x0080),
    /** A database was dropped. */
    DATABASE_DROPPED(0x0100),
    /** The backslash is not an escape character ({@code sql_mode}). */
    NO_BACKSLASH_ESCAPES(0x0200),
    /** A prepared statement was prepared again and its columns changed. */
    METADATA_CHANGED(0x0400),
    /** The query was slow. */
    QUERY_WAS_SLOW(0x0800),
    /** The result set holds the OUT parameters of a procedure. */
    OUT_PARAMETERS(0x1000),
    /** The open transaction is read-only. */
    IN_READ_ONLY_TRANSACTION(0x2000),
    /** The OK packet carries session changes. */
    SESSION_STATE_CHANGED(0x4000),
    /** MariaDB: double quotes enclose identifiers ({@code sql_mode}). */
    ANSI_QUOTES(0x8000);

    private final int mask;

    StatusFlag(int mask) {
        this.mask = mask;
    }

    /** Returns the 16-bit mask of this flag. */
    public int mask() {
        return mask;
    }
}
