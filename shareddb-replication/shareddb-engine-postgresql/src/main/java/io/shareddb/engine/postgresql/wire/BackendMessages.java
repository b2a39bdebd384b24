package io.shareddb.engine.postgresql.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The types of the messages that a server sends, and writers that return the buffer they append to. Stateless. */
public final class BackendMessages {
    public static final byte AUTHENTICATION = 'R';
    public static final byte BACKEND_KEY_DATA = 'K';
    public static final byte BIND_COMPLETE = '2';
    public static final byte CLOSE_COMPLETE = '3';
    public static final byte COMMAND_COMPLETE = 'C';
    public static final byte COPY_BOTH_RESPONSE = 'W';
    public static final byte COPY_DATA = 'd';
    public static final byte COPY_DONE = 'c';
    public static final byte COPY_IN_RESPONSE = 'G';
    public static final byte COPY_OUT_RESPONSE = 'H';
    public static final byte DATA_ROW = 'D';
    public static final byte EMPTY_QUERY_RESPONSE = 'I';
    public static final byte ERROR_RESPONSE = 'E';
    public static final byte FUNCTION_CALL_RESPONSE = 'V';
    public static final byte NEGOTIATE_PROTOCOL_VERSION = 'v';
    public static final byte NO_DATA = 'n';
    public static final byte NOTICE_RESPONSE = 'N';
    public static final byte NOTIFICATION_RESPONSE = 'A';
    public static final byte PARAMETER_DESCRIPTION = 't';
    public static final byte PARAMETER_STATUS = 'S';
    public static final byte PARSE_COMPLETE = '1';
    public static final byte PORTAL_SUSPENDED = 's';
    public static final byte READY_FOR_QUERY = 'Z';
    public static final byte ROW_DESCRIPTION = 'T';

    private static final int TEXT_OID = 25;
    private static final int NULL_LENGTH = -1;

    private BackendMessages() {}

    public static ByteBuf authenticationOk(ByteBuf out) {
        return MessageWriter.begin(out, AUTHENTICATION).int32(0).end();
    }

    public static ByteBuf parameterStatus(ByteBuf out, String name, String value, Charset charset) {
        return MessageWriter.begin(out, PARAMETER_STATUS)
                .string(name, charset)
                .string(value, charset)
                .end();
    }

    public static ByteBuf commandComplete(ByteBuf out, String tag) {
        return MessageWriter.begin(out, COMMAND_COMPLETE).string(tag).end();
    }

    /** Describes columns of the type {@code text}. */
    public static ByteBuf rowDescription(ByteBuf out, List<String> columns) {
        MessageWriter writer = MessageWriter.begin(out, ROW_DESCRIPTION).int16(columns.size());
        for (String column : columns) {
            writer.string(column).int32(0).int16(0); // no table and no column number
            writer.int32(TEXT_OID).int16(-1).int32(-1).int16(0); // variable size, no modifier, text format
        }
        return writer.end();
    }

    /** Appends a row of text values in UTF-8. */
    public static ByteBuf dataRow(ByteBuf out, List<? extends @Nullable String> values) {
        MessageWriter writer = MessageWriter.begin(out, DATA_ROW).int16(values.size());
        for (String value : values) {
            if (value == null) {
                writer.int32(NULL_LENGTH);
            } else {
                byte[] bytes = value.getBytes(UTF_8);
                writer.int32(bytes.length).bytes(bytes);
            }
        }
        return writer.end();
    }

    /** Reads a row of text values in UTF-8. */
    public static List<@Nullable String> readDataRow(ByteBuf body) {
        List<@Nullable String> values = new ArrayList<>();
        for (int remaining = Fields.int16(body); remaining > 0; remaining--) {
            int length = Fields.int32(body);
            values.add(length == NULL_LENGTH ? null : Fields.bytes(body, length).toString(UTF_8));
        }
        return values;
    }
}
