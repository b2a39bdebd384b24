package io.shareddb.protocol.command;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.protocol.wire.Fields;

/** A command that refers to a prepared statement by its id. */
public sealed interface StatementCommand extends Command {

    /** Returns the id from the response to {@code COM_STMT_PREPARE}, 0 to 2^32 - 1. */
    long statementId();

    private static void checkId(long statementId) {
        if (statementId >>> 32 != 0) {
            throw new IllegalArgumentException("statementId: " + statementId + " (expected: 0 to 2^32 - 1)");
        }
    }

    /**
     * {@code COM_STMT_EXECUTE}: executes a prepared statement. The response is the same as for a query, but rows use
     * the binary format.
     *
     * <pre>
     * int&lt;1&gt; 0x17 | int&lt;4&gt; statement id | int&lt;1&gt; flags | int&lt;4&gt; 1 | rest: parameters
     * </pre>
     *
     * @param statementId 0 to 2^32 - 1; in MariaDB, 2^32 - 1 denotes the most recently prepared statement
     * @param flags a combination of the flag constants
     * @param iterations always 1
     * @param parameters the null bitmap, types and values. They remain undecoded because decoding requires the
     *     parameter count.
     * @see <a href="https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_com_stmt_execute.html">manual</a>
     */
    record ComStmtExecute(long statementId, int flags, long iterations, Bytes parameters) implements StatementCommand {

        /** Flag, with QUERY_ATTRIBUTES: the command includes the parameter count. */
        public static final int PARAMETER_COUNT_AVAILABLE = 0x08;

        public ComStmtExecute {
            checkId(statementId);
        }

        static ComStmtExecute read(ByteBuf payload) {
            return new ComStmtExecute(
                    Fields.readInt4(payload),
                    Fields.readInt1(payload),
                    Fields.readInt4(payload),
                    Fields.readRest(payload));
        }

        @Override
        public void write(ByteBuf out) {
            out.writeByte(code()).writeIntLE((int) statementId).writeByte(flags).writeIntLE((int) iterations);
            parameters.write(out);
        }

        @Override
        public int code() {
            return CommandCode.STMT_EXECUTE;
        }
    }

    /**
     * {@code COM_STMT_BULK_EXECUTE} (MariaDB only): executes a prepared statement with many parameter sets. The
     * response is the same as for {@link ComStmtExecute}.
     *
     * <pre>int&lt;1&gt; 0xFA | int&lt;4&gt; statement id | int&lt;2&gt; flags | rest: types and values</pre>
     */
    record ComStmtBulkExecute(long statementId, int flags, Bytes parameters) implements StatementCommand {
        public ComStmtBulkExecute {
            checkId(statementId);
        }

        static ComStmtBulkExecute read(ByteBuf payload) {
            return new ComStmtBulkExecute(Fields.readInt4(payload), Fields.readInt2(payload), Fields.readRest(payload));
        }

        @Override
        public void write(ByteBuf out) {
            out.writeByte(code()).writeIntLE((int) statementId).writeShortLE(flags);
            parameters.write(out);
        }

        @Override
        public int code() {
            return CommandCode.STMT_BULK_EXECUTE;
        }
    }

    /**
     * {@code COM_STMT_SEND_LONG_DATA}: sends one chunk of a parameter value. The server does not respond, and reports
     * errors when the statement is executed.
     *
     * <pre>int&lt;1&gt; 0x18 | int&lt;4&gt; statement id | int&lt;2&gt; parameter | rest: data</pre>
     *
     * @param parameter the zero-based parameter index
     * @see "MySQL source documentation: COM_STMT_SEND_LONG_DATA"
     */
    record ComStmtSendLongData(long statementId, int parameter, Bytes data) implements StatementCommand {
        static ComStmtSendLongData read(ByteBuf payload) {
            return new ComStmtSendLongData(
                    Fields.readInt4(payload), Fields.readInt2(payload), Fields.readRest(payload));
        }

        @Override
        public void write(ByteBuf out) {
            out.writeByte(code()).writeIntLE((int) statementId).writeShortLE(parameter);
            data.write(out);
        }

        @Override
        public int code() {
            return CommandCode.STMT_SEND_LONG_DATA;
        }
    }

    /**
     * {@code COM_STMT_FETCH}: fetches the next rows of an open cursor. The response consists of rows and an EOF packet,
     * without column definitions.
     *
     * <pre>int&lt;1&gt; 0x1C | int&lt;4&gt; statement id | int&lt;4&gt; rows</pre>
     *
     * @param rows the maximum number of rows, unsigned 32 bits
     * @see <a href="https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_com_stmt_fetch.html">manual</a>
     */
    record ComStmtFetch(long statementId, long rows) implements StatementCommand {
        public ComStmtFetch {
            checkId(statementId);
        }

        static ComStmtFetch read(ByteBuf payload) {
            return new ComStmtFetch(Fields.readInt4(payload), Fields.readInt4(payload));
        }

        @Override
        public void write(ByteBuf out) {
            out.writeByte(code()).writeIntLE((int) statementId).writeIntLE((int) rows);
        }

        @Override
        public int code() {
            return CommandCode.STMT_FETCH;
        }
    }

    /**
     * {@code COM_STMT_RESET}: discards a statement's long data and closes its cursor. The response is an OK packet.
     *
     * <pre>int&lt;1&gt; 0x1A | int&lt;4&gt; statement id</pre>
     *
     * @see <a href="https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_com_stmt_reset.html">manual</a>
     */
    record ComStmtReset(long statementId) implements StatementCommand {
        public ComStmtReset {
            checkId(statementId);
        }

        static ComStmtReset read(ByteBuf payload) {
            return new ComStmtReset(Fields.readInt4(payload));
        }

        @Override
        public void write(ByteBuf out) {
            out.writeByte(code()).writeIntLE((int) statementId);
        }

        @Override
        public int code() {
            return CommandCode.STMT_RESET;
        }
    }

    /**
     * {@code COM_STMT_CLOSE}: deallocates a prepared statement. The server never responds, not even with an error.
     *
     * <pre>int&lt;1&gt; 0x19 | int&lt;4&gt; statement id</pre>
     *
     * @see <a href="https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_com_stmt_close.html">manual</a>
     */
    record ComStmtClose(long statementId) implements StatementCommand {
        public ComStmtClose {
            checkId(statementId);
        }

        static ComStmtClose read(ByteBuf payload) {
            return new ComStmtClose(Fields.readInt4(payload));
        }

        @Override
        public void write(ByteBuf out) {
            out.writeByte(code()).writeIntLE((int) statementId);
        }

        @Override
        public int code() {
            return CommandCode.STMT_CLOSE;
        }
    }
}
