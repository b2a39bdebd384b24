package io.shareddb.api.admin.query;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.sql.ColumnFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.util.Base64;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts values losslessly between the engine's text format and JSON. Text that is not valid UTF-8 is written as
 * <code>{"base64": "…"}</code>, and clients may send any value in that form. Stateless.
 */
public final class Values {
    static final String BASE64 = "base64";

    private static final Pattern ZEROFILL = Pattern.compile("^0+(?=\\d)"); // JSON forbids leading zeros.
    private static final BigInteger MAX_JSON_INTEGER = BigInteger.TWO.pow(53);
    private static final int MAX_SAFE_DIGITS = 15; // No integer of this length exceeds the JSON limit.
    // No column type supports a larger exponent, and formatting such a number could exhaust the heap.
    private static final int MAX_EXPONENT = 400;

    private static final JsonMapper EXACT_MAPPER = JsonMapper.builder()
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .enable(DeserializationFeature.USE_BIG_INTEGER_FOR_INTS)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private Values() {}

    /**
     * Parses a request body without rounding its numbers.
     *
     * @throws ProblemException if the body is not a JSON object
     */
    public static JsonNode read(InputStream body) {
        try {
            JsonNode json = EXACT_MAPPER.readTree(body);
            if (json != null && json.isObject()) {
                return json;
            }
        } catch (IOException e) {
            throw new ProblemException(Problem.badRequest("the request body is not valid JSON: "
                    + String.valueOf(e.getMessage()).lines().findFirst().orElse("")));
        }
        throw new ProblemException(Problem.badRequest("the request body is not a JSON object"));
    }

    /** Returns the JSON that {@link #write} produces for a value. */
    static JsonNode toJson(ColumnFormat format, byte @Nullable [] value) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = EXACT_MAPPER.createGenerator(bytes)) {
            write(out, format, value);
        }
        return EXACT_MAPPER.readTree(bytes.toByteArray());
    }

    /** Writes a value from the engine as JSON. Does not copy text or bytes, which may be megabytes long. */
    static void write(JsonGenerator out, ColumnFormat format, byte @Nullable [] value) throws IOException {
        if (value == null) {
            out.writeNull();
            return;
        }
        switch (format) {
            case INTEGER -> writeInteger(out, ascii(value));
            case BIT -> writeInteger(out, new BigInteger(1, value));
            case FLOAT -> writeFloat(out, ascii(value));
            case BOOLEAN -> out.writeBoolean(value[0] == 't');
            case DECIMAL -> out.writeString(ascii(value));
            case BINARY -> out.writeBinary(value);
            case JSON, TEXT -> writeText(out, value);
        }
    }

    private static String ascii(byte[] value) {
        return new String(value, StandardCharsets.US_ASCII);
    }

    private static void writeFloat(JsonGenerator out, String value) throws IOException {
        if (value.equals("NaN") || value.endsWith("Infinity")) {
            out.writeString(value);
        } else {
            out.writeNumber(ZEROFILL.matcher(value).replaceFirst(""));
        }
    }

    private static void writeInteger(JsonGenerator out, String value) throws IOException {
        if (value.length() <= MAX_SAFE_DIGITS) {
            out.writeNumber(Long.parseLong(value));
        } else {
            writeInteger(out, new BigInteger(value));
        }
    }

    private static void writeInteger(JsonGenerator out, BigInteger value) throws IOException {
        if (value.abs().compareTo(MAX_JSON_INTEGER) <= 0) {
            out.writeNumber(value.longValueExact());
        } else {
            out.writeString(value.toString());
        }
    }

    private static void writeText(JsonGenerator out, byte[] value) throws IOException {
        if (isUtf8(value)) {
            out.writeUTF8String(value, 0, value.length);
        } else {
            out.writeStartObject();
            out.writeBinaryField(BASE64, value);
            out.writeEndObject();
        }
    }

    /** Decodes a value as UTF-8. Returns null if the value is malformed. */
    static @Nullable String decodeUtf8(byte[] value) {
        return isUtf8(value) ? new String(value, StandardCharsets.UTF_8) : null;
    }

    static boolean isUtf8(byte[] value) {
        return ByteBufUtil.isText(Unpooled.wrappedBuffer(value), StandardCharsets.UTF_8);
    }

    /**
     * Binds a JSON value to a statement parameter.
     *
     * @param name the name of the column or parameter, for error messages
     * @param format the format of the column; {@link ColumnFormat#TEXT} for query parameters
     * @throws ProblemException if the value is not valid for the format
     */
    static void bind(PreparedStatement statement, int index, String name, ColumnFormat format, JsonNode value)
            throws SQLException {
        if (value.isNull()) {
            statement.setNull(index, Types.NULL);
        } else if (format == ColumnFormat.JSON && (value.isBoolean() || value.isNumber())) {
            statement.setString(index, value.toString());
        } else if (value.isBoolean()) {
            statement.setBoolean(index, value.booleanValue());
        } else if (value.isNumber() && format == ColumnFormat.FLOAT) {
            statement.setDouble(index, value.doubleValue()); // A decimal literal might have too many digits.
        } else if (value.isIntegralNumber() && value.canConvertToLong()) {
            // A wider type than necessary could prevent the use of an index, or match no function.
            statement.setObject(index, value.longValue(), value.canConvertToInt() ? Types.INTEGER : Types.BIGINT);
        } else if (value.isNumber()) {
            statement.setBigDecimal(index, checkMagnitude(name, value.decimalValue()));
        } else if (value.isTextual()) {
            bindText(statement, index, name, format, value.textValue());
        } else if (value.isObject() && value.size() == 1 && value.path(BASE64).isTextual()) {
            statement.setBytes(index, decodeBase64(name, value.path(BASE64).textValue()));
        } else if (format == ColumnFormat.JSON || format == ColumnFormat.TEXT) { // MariaDB stores JSON in text columns.
            statement.setString(index, value.toString());
        } else {
            throw new ProblemException(Problem.invalid(
                    name, value.getNodeType(), "null, a string, a number, a boolean or {\"base64\": \"…\"}"));
        }
    }

    private static void bindText(PreparedStatement statement, int index, String name, ColumnFormat format, String text)
            throws SQLException {
        switch (format) {
            case BINARY -> statement.setBytes(index, decodeBase64(name, text));
            case BIT -> statement.setBigDecimal(index, parseBits(name, text));
            default -> statement.setString(index, text);
        }
    }

    private static BigDecimal checkMagnitude(String name, BigDecimal value) {
        if (Math.abs((long) value.precision() - value.scale()) > MAX_EXPONENT
                || Math.abs((long) value.scale()) > MAX_EXPONENT) {
            throw new ProblemException(Problem.badRequest(name + ": the number has too many digits")
                    .inField(name, "a number with at most " + MAX_EXPONENT + " digits"));
        }
        return value;
    }

    private static BigDecimal parseBits(String name, String text) {
        try {
            return checkMagnitude(name, new BigDecimal(new BigInteger(text)));
        } catch (NumberFormatException e) {
            throw new ProblemException(Problem.invalid(name, text, "an integer"));
        }
    }

    static byte[] decodeBase64(String name, String base64) {
        try {
            return Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException e) {
            throw new ProblemException(Problem.badRequest(name + ": invalid Base64: " + e.getMessage())
                    .inField(name, "Base64"));
        }
    }
}
