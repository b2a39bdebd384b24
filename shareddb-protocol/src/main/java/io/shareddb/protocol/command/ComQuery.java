package io.shareddb.protocol.command;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.protocol.wire.Fields;
import java.nio.charset.Charset;

/**
 * {@code COM_QUERY}: executes SQL. The response is an OK packet, an error, a request for a local file, or result sets.
 *
 * <pre>int&lt;1&gt; 0x03 | with QUERY_ATTRIBUTES: {@link QueryAttributes} | rest: statement</pre>
 *
 * @param sql one statement, or several with MULTI_STATEMENTS
 * @param attributes {@link QueryAttributes#NONE} if there are none
 * @param withAttributes whether the connection uses QUERY_ATTRIBUTES, in which case even an empty list is written
 * @see <a href="https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_com_query.html">manual</a>
 */
public record ComQuery(SqlText sql, QueryAttributes attributes, boolean withAttributes) implements Command {
    /** Returns a UTF-8 query for a connection without QUERY_ATTRIBUTES. */
    public static ComQuery of(String sql) {
        return new ComQuery(SqlText.of(sql), QueryAttributes.NONE, false);
    }

    static ComQuery read(ByteBuf payload, Capabilities capabilities, Charset charset) {
        boolean withAttributes = capabilities.has(Capability.QUERY_ATTRIBUTES);
        QueryAttributes attributes = withAttributes ? QueryAttributes.read(payload) : QueryAttributes.NONE;
        return new ComQuery(new SqlText(Fields.readRest(payload), charset), attributes, withAttributes);
    }

    /**
     * Returns a view of the statement in a complete COM_QUERY or COM_STMT_PREPARE {@code payload}, for callers that
     * forward it without copying. The buffer is not released and its reader index does not change.
     */
    public static ByteBuf statement(ByteBuf payload, Capabilities capabilities) {
        ByteBuf rest = payload.slice();
        int code = Fields.readInt1(rest);
        if (code == CommandCode.QUERY && capabilities.has(Capability.QUERY_ATTRIBUTES)) {
            QueryAttributes.read(rest);
        }
        return rest;
    }

    @Override
    public void write(ByteBuf out) {
        out.writeByte(code());
        if (withAttributes) {
            attributes.write(out);
        }
        sql.bytes().write(out);
    }

    @Override
    public int code() {
        return CommandCode.QUERY;
    }
}
