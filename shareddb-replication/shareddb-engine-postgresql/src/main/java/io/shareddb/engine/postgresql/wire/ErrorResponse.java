package io.shareddb.engine.postgresql.wire;

import io.netty.buffer.ByteBuf;

/**
 * The main fields of an {@code ErrorResponse} or a {@code NoticeResponse}. A missing field is empty.
 *
 * <pre>(Byte1 field code | String value)* | Byte1 0</pre>
 *
 * @param severity the untranslated severity, such as {@code ERROR}, {@code FATAL} or {@code WARNING}
 * @param routine the function in the engine's source code that made the report
 */
public record ErrorResponse(String severity, String sqlState, String message, String routine) {
    /** Creates an error that ends the statement. */
    public static ErrorResponse error(String sqlState, String message) {
        return new ErrorResponse("ERROR", sqlState, message, "");
    }

    /** Creates an error that ends the session. */
    public static ErrorResponse fatal(String sqlState, String message) {
        return new ErrorResponse("FATAL", sqlState, message, "");
    }

    /** Reads the body of either message. */
    public static ErrorResponse read(ByteBuf body) {
        String severity = "";
        String sqlState = "";
        String message = "";
        String routine = "";
        for (byte code = Fields.int8(body); code != 0; code = Fields.int8(body)) {
            switch (code) {
                case 'V' -> severity = Fields.string(body);
                case 'C' -> sqlState = Fields.string(body);
                case 'M' -> message = Fields.string(body);
                case 'R' -> routine = Fields.string(body);
                default -> Fields.stringBytes(body);
            }
        }
        return new ErrorResponse(severity, sqlState, message, routine);
    }

    /** Returns whether the server closes the connection after this error. */
    public boolean isFatal() {
        return severity.equals("FATAL") || severity.equals("PANIC");
    }

    /** Appends an {@code ErrorResponse}, or a {@code NoticeResponse} if the severity is below {@code ERROR}. */
    public ByteBuf write(ByteBuf out) {
        boolean isError = isFatal() || severity.equals("ERROR");
        MessageWriter writer =
                MessageWriter.begin(out, isError ? BackendMessages.ERROR_RESPONSE : BackendMessages.NOTICE_RESPONSE);
        writer.int8('S').string(severity).int8('V').string(severity);
        writer.int8('C').string(sqlState).int8('M').string(message);
        if (!routine.isEmpty()) {
            writer.int8('R').string(routine);
        }
        return writer.int8(0).end();
    }

    @Override
    public String toString() {
        return severity + " " + sqlState + ": " + message;
    }
}
