package io.shareddb.protocol.command;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.Payload;
import java.nio.charset.Charset;

/**
 * A command from an authenticated client. Each COM_* command has its own record, and the simple ones are nested in this
 * interface or in {@link StatementCommand}.
 */
public sealed interface Command extends Payload
        permits Command.ComQuit,
                Command.ComInitDb,
                ComQuery,
                Command.ComFieldList,
                Command.ComRefresh,
                Command.ComShutdown,
                Command.ComStatistics,
                Command.ComProcessInfo,
                Command.ComProcessKill,
                Command.ComDebug,
                Command.ComPing,
                ComChangeUser,
                ComBinlogDump,
                ComRegisterReplica,
                Command.ComStmtPrepare,
                StatementCommand,
                Command.ComSetOption,
                ComBinlogDumpGtid,
                Command.ComResetConnection,
                Command.ComUnknown {
    /** Returns the first byte of the payload, see {@link CommandCode}. */
    int code();

    /** Writes only the code. A command with arguments overrides this method. */
    @Override
    default void write(ByteBuf out) {
        out.writeByte(code());
    }

    /**
     * Reads a command from a complete payload. The caller keeps ownership of the buffer.
     *
     * @param capabilities the connection's capabilities
     * @param charset the connection's character set for SQL text
     */
    static Command read(ByteBuf payload, Capabilities capabilities, Charset charset) {
        int code = Fields.readInt1(payload);
        return switch (code) {
            case CommandCode.QUIT -> new ComQuit();
            case CommandCode.INIT_DB -> ComInitDb.read(payload);
            case CommandCode.QUERY -> ComQuery.read(payload, capabilities, charset);
            case CommandCode.FIELD_LIST -> ComFieldList.read(payload);
            case CommandCode.REFRESH -> ComRefresh.read(payload);
            case CommandCode.SHUTDOWN -> ComShutdown.read(payload);
            case CommandCode.STATISTICS -> new ComStatistics();
            case CommandCode.PROCESS_INFO -> new ComProcessInfo();
            case CommandCode.PROCESS_KILL -> ComProcessKill.read(payload);
            case CommandCode.DEBUG -> new ComDebug();
            case CommandCode.PING -> new ComPing();
            case CommandCode.CHANGE_USER -> ComChangeUser.read(payload, capabilities);
            case CommandCode.BINLOG_DUMP -> ComBinlogDump.read(payload);
            case CommandCode.REGISTER_REPLICA -> ComRegisterReplica.read(payload);
            case CommandCode.STMT_PREPARE -> ComStmtPrepare.read(payload, charset);
            case CommandCode.STMT_EXECUTE -> StatementCommand.ComStmtExecute.read(payload);
            case CommandCode.STMT_SEND_LONG_DATA -> StatementCommand.ComStmtSendLongData.read(payload);
            case CommandCode.STMT_CLOSE -> StatementCommand.ComStmtClose.read(payload);
            case CommandCode.STMT_RESET -> StatementCommand.ComStmtReset.read(payload);
            case CommandCode.SET_OPTION -> ComSetOption.read(payload);
            case CommandCode.STMT_FETCH -> StatementCommand.ComStmtFetch.read(payload);
            case CommandCode.BINLOG_DUMP_GTID -> ComBinlogDumpGtid.read(payload);
            case CommandCode.RESET_CONNECTION -> new ComResetConnection();
            case CommandCode.STMT_BULK_EXECUTE -> StatementCommand.ComStmtBulkExecute.read(payload);
            default -> new ComUnknown(code, Fields.readRest(payload));
        };
    }

    /**
     * {@code COM_QUIT}: terminates the session. The server closes the connection without responding.
     *
     * <pre>int&lt;1&gt; 0x01</pre>
     *
     * @see <a href="https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_com_quit.html">manual</a>
     */
    record ComQuit() implements Command {

        @Override
        public int code() {
            return CommandCode.QUIT;
        }
    }

    /**
     * {@code COM_INIT_DB}: selects the default database. The response is an OK packet.
     *
     * <pre>int&lt;1&gt; 0x02 | rest: name</pre>
     *
     * @see <a href="https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_com_init_db.html">manual</a>
     */
    record ComInitDb(String database) implements Command {
        static ComInitDb read(ByteBuf payload) {
            return new ComInitDb(Fields.readRestString(payload));
        }

        @Override
        public void write(ByteBuf out) {
            out.writeByte(code());
            ByteBufUtil.writeUtf8(out, database);
        }

        @Override
        public int code() {
            return CommandCode.INIT_DB;
        }
    }

    /**
     * {@code COM_FIELD_LIST}: lists the columns of a table. The response consists of column definitions and an EOF
     * packet, without a column count. The command is obsolete, but command-line clients still use it for completion.
     *
     * <pre>int&lt;1&gt; 0x04 | terminated string: table | rest: pattern</pre>
     *
     * @param pattern a column name pattern with the wildcards % and _; may be empty
     * @see <a href="https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_com_field_list.html">manual</a>
     */
    record ComFieldList(String table, String pattern) implements Command {
        static ComFieldList read(ByteBuf payload) {
            return new ComFieldList(Fields.readTerminatedString(payload), Fields.readRestString(payload));
        }

        @Override
        public void write(ByteBuf out) {
            out.writeByte(code());
            Fields.writeTerminatedString(out, table);
            ByteBufUtil.writeUtf8(out, pattern);
        }

        @Override
        public int code() {
            return CommandCode.FIELD_LIST;
        }
    }

    /**
     * {@code COM_REFRESH}: flushes server state. The response is an OK packet. Obsolete.
     *
     * <pre>int&lt;1&gt; 0x07 | int&lt;1&gt; flags</pre>
     *
     * @param flags selects the state to flush: 01 privileges, 02 logs, 04 tables and so on
     * @see <a href="https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_com_refresh.html">manual</a>
     */
    record ComRefresh(int flags) implements Command {
        static ComRefresh read(ByteBuf payload) {
            return new ComRefresh(Fields.readInt1(payload));
        }

        @Override
        public void write(ByteBuf out) {
            out.writeByte(code()).writeByte(flags);
        }

        @Override
        public int code() {
            return CommandCode.REFRESH;
        }
    }

    /**
     * {@code COM_SHUTDOWN}: stops the server. Obsolete in MySQL, but still supported by MariaDB.
     *
     * <pre>int&lt;1&gt; 0x08 | rest: shutdown type, usually empty or a zero byte</pre>
     */
    record ComShutdown(Bytes shutdownType) implements Command {
        static ComShutdown read(ByteBuf payload) {
            return new ComShutdown(Fields.readRest(payload));
        }

        @Override
        public void write(ByteBuf out) {
            out.writeByte(code());
            shutdownType.write(out);
        }

        @Override
        public int code() {
            return CommandCode.SHUTDOWN;
        }
    }

    /**
     * {@code COM_STATISTICS}: requests a line of server statistics. The response is one packet of plain text, with no
     * OK packet.
     *
     * <pre>int&lt;1&gt; 0x09</pre>
     *
     * @see <a href="https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_com_statistics.html">manual</a>
     */
    record ComStatistics() implements Command {

        @Override
        public int code() {
            return CommandCode.STATISTICS;
        }
    }

    /**
     * {@code COM_PROCESS_INFO}: lists connections like SHOW PROCESSLIST. The response is a result set. Obsolete.
     *
     * <pre>int&lt;1&gt; 0x0A</pre>
     *
     * @see <a href="https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_com_process_info.html">manual</a>
     */
    record ComProcessInfo() implements Command {

        @Override
        public int code() {
            return CommandCode.PROCESS_INFO;
        }
    }

    /**
     * {@code COM_PROCESS_KILL}: terminates a connection. The response is an OK packet. Obsolete.
     *
     * <pre>int&lt;1&gt; 0x0C | int&lt;4&gt; connection</pre>
     *
     * @param connectionId the connection id, unsigned 32 bits
     * @see <a href="https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_com_process_kill.html">manual</a>
     */
    record ComProcessKill(long connectionId) implements Command {
        static ComProcessKill read(ByteBuf payload) {
            return new ComProcessKill(Fields.readInt4(payload));
        }

        @Override
        public void write(ByteBuf out) {
            out.writeByte(code()).writeIntLE((int) connectionId);
        }

        @Override
        public int code() {
            return CommandCode.PROCESS_KILL;
        }
    }

    /**
     * {@code COM_DEBUG}: writes debug information to the server's log. The response is an EOF packet, or an OK packet
     * with DEPRECATE_EOF.
     *
     * <pre>int&lt;1&gt; 0x0D</pre>
     *
     * @see <a href="https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_com_debug.html">manual</a>
     */
    record ComDebug() implements Command {

        @Override
        public int code() {
            return CommandCode.DEBUG;
        }
    }

    /**
     * {@code COM_PING}: checks that the server is alive. The response is an OK packet.
     *
     * <pre>int&lt;1&gt; 0x0E</pre>
     *
     * @see <a href="https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_com_ping.html">manual</a>
     */
    record ComPing() implements Command {

        @Override
        public int code() {
            return CommandCode.PING;
        }
    }

    /**
     * {@code COM_STMT_PREPARE}: prepares a statement. The response is a {@link io.shareddb.protocol.packet.PrepareOk}
     * followed by the parameter and column definitions.
     *
     * <pre>int&lt;1&gt; 0x16 | rest: statement</pre>
     *
     * @see <a href="https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_com_stmt_prepare.html">manual</a>
     */
    record ComStmtPrepare(SqlText sql) implements Command {
        static ComStmtPrepare read(ByteBuf payload, Charset charset) {
            return new ComStmtPrepare(new SqlText(Fields.readRest(payload), charset));
        }

        @Override
        public void write(ByteBuf out) {
            out.writeByte(code());
            sql.bytes().write(out);
        }

        @Override
        public int code() {
            return CommandCode.STMT_PREPARE;
        }
    }

    /**
     * {@code COM_SET_OPTION}: enables or disables MULTI_STATEMENTS. The response is an EOF packet, or an OK packet with
     * DEPRECATE_EOF.
     *
     * <pre>int&lt;1&gt; 0x1B | int&lt;2&gt; option</pre>
     *
     * @param option 0 to enable, 1 to disable
     * @see <a href="https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_com_set_option.html">manual</a>
     */
    record ComSetOption(int option) implements Command {
        static ComSetOption read(ByteBuf payload) {
            return new ComSetOption(Fields.readInt2(payload));
        }

        @Override
        public void write(ByteBuf out) {
            out.writeByte(code()).writeShortLE(option);
        }

        @Override
        public int code() {
            return CommandCode.SET_OPTION;
        }
    }

    /**
     * {@code COM_RESET_CONNECTION}: resets the session state without a new login. The response is an OK packet.
     *
     * <pre>int&lt;1&gt; 0x1F</pre>
     *
     * @see
     *     <a href=
     * "https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_com_reset_connection.html">manual</a>
     */
    record ComResetConnection() implements Command {

        @Override
        public int code() {
            return CommandCode.RESET_CONNECTION;
        }
    }

    /**
     * A command that this codec does not recognize. The receiver forwards it or responds with error 1047.
     *
     * <pre>int&lt;1&gt; code | rest</pre>
     *
     * @param body the payload after the command code
     */
    record ComUnknown(int code, Bytes body) implements Command {
        @Override
        public void write(ByteBuf out) {
            out.writeByte(code);
            body.write(out);
        }
    }
}
