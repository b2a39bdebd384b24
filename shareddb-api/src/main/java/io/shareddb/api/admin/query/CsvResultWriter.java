package io.shareddb.api.admin.query;

import io.shareddb.engine.sql.ColumnFormat;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes a result as CSV with a header line. NULL is an empty field, and an empty string is {@code ""}.
 *
 * <p>Spreadsheets execute text that starts like a formula, and another user may have stored such text in the database.
 * Unless the caller asks for unchanged values, the writer prefixes such text with an apostrophe, so that it is only
 * displayed.
 *
 * @see <a href="https://www.rfc-editor.org/rfc/rfc4180">RFC 4180</a>
 */
public final class CsvResultWriter implements ResultWriter {
    private static final String FORMULA_PREFIXES = "=+-@\t\r";
    private static final int CHUNK_BYTES = 3 * 1024; // A multiple of three needs no Base64 padding.

    private final OutputStream out;
    private final boolean allowFormulas;
    private List<Column> columns = List.of();

    /**
     * Creates a writer.
     *
     * @param allowFormulas whether text that starts like a formula is written without the protective apostrophe
     */
    public CsvResultWriter(OutputStream out, boolean allowFormulas) {
        this.out = new BufferedOutputStream(out);
        this.allowFormulas = allowFormulas;
    }

    @Override
    public void begin(List<Column> resultColumns) throws IOException {
        columns = resultColumns;
        for (int i = 0; i < resultColumns.size(); i++) {
            writeField(i, ColumnFormat.TEXT, resultColumns.get(i).name().getBytes(StandardCharsets.UTF_8));
        }
        endLine();
    }

    @Override
    public boolean writeRow(List<byte @Nullable []> values) throws IOException {
        for (int i = 0; i < values.size(); i++) {
            writeField(i, columns.get(i).format(), values.get(i));
        }
        endLine();
        return true;
    }

    /** Writes one field without copying the whole value, which may be megabytes long. */
    private void writeField(int index, ColumnFormat format, byte @Nullable [] value) throws IOException {
        if (index > 0) {
            out.write(',');
        }
        if (value == null) {
            return;
        }
        switch (format) {
            case INTEGER, DECIMAL, FLOAT, BOOLEAN -> out.write(value);
            case BIT -> out.write(new BigInteger(1, value).toString().getBytes(StandardCharsets.US_ASCII));
            case BINARY -> {
                writeText(encodeChunk(value, 0));
                for (int from = CHUNK_BYTES; from < value.length; from += CHUNK_BYTES) {
                    out.write(encodeChunk(value, from));
                }
            }
            case TEXT, JSON -> writeText(value);
        }
    }

    private static byte[] encodeChunk(byte[] value, int from) {
        return Base64.getEncoder().encode(Arrays.copyOfRange(value, from, Math.min(value.length, from + CHUNK_BYTES)));
    }

    private void writeText(byte[] value) throws IOException {
        boolean quoted = value.length == 0;
        for (byte c : value) {
            quoted |= c == '"' || c == ',' || c == '\r' || c == '\n';
        }
        if (quoted) {
            out.write('"');
        }
        if (!allowFormulas && value.length > 0 && FORMULA_PREFIXES.indexOf(value[0]) >= 0) {
            out.write('\'');
        }
        int from = 0;
        for (int i = 0; i < value.length; i++) {
            if (value[i] == '"') {
                out.write(value, from, i + 1 - from);
                from = i; // The next write repeats the quote, which escapes it.
            }
        }
        out.write(value, from, value.length - from);
        if (quoted) {
            out.write('"');
        }
    }

    private void endLine() throws IOException {
        out.write('\r');
        out.write('\n');
    }

    @Override
    public void end(Summary summary) throws IOException {
        out.flush();
    }
}
