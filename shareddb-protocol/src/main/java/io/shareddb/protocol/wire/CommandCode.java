package io.shareddb.protocol.wire;

/**
 * The command codes, which are the first byte of a command's payload.
 *
 * @see <a href="https://dev.mysql.com/doc/dev/mysql-server/latest/my__command_8h.html">manual</a>
 */
public final class CommandCode {
    public static final int QUIT = 0x01;
    public static final int INIT_DB = 0x02;
    public static final int QUERY = 0x03;
    public static final int FIELD_LIST = 0x04;
    public static final int REFRESH = 0x07;
    public static final int SHUTDOWN = 0x08;
    public static final int STATISTICS = 0x09;
    public static final int PROCESS_INFO = 0x0a;
    public static final int PROCESS_KILL = 0x0c;
    public static final int DEBUG = 0x0d;
    public static final int PING = 0x0e;
    public static final int CHANGE_USER = 0x11;
    public static final int BINLOG_DUMP = 0x12;
    public static final int TABLE_DUMP = 0x13;
    public static final int CONNECT_OUT = 0x14;
    public static final int REGISTER_REPLICA = 0x15;
    public static final int STMT_PREPARE = 0x16;
    public static final int STMT_EXECUTE = 0x17;
    public static final int STMT_SEND_LONG_DATA = 0x18;
    public static final int STMT_CLOSE = 0x19;
    public static final int STMT_RESET = 0x1a;
    public static final int SET_OPTION = 0x1b;
    public static final int STMT_FETCH = 0x1c;
    public static final int BINLOG_DUMP_GTID = 0x1e;
    public static final int RESET_CONNECTION = 0x1f;

    /** MySQL: copies an engine's files. */
    public static final int CLONE = 0x20;

    /** MySQL: group replication. */
    public static final int SUBSCRIBE_GROUP_REPLICATION_STREAM = 0x21;

    /** MariaDB: executes a prepared statement many times. */
    public static final int STMT_BULK_EXECUTE = 0xfa;

    private CommandCode() {}

    /** Returns whether the server never responds to this command, not even with an error. */
    public static boolean isSilent(int code) {
        return code == QUIT || code == STMT_CLOSE || code == STMT_SEND_LONG_DATA;
    }
}
