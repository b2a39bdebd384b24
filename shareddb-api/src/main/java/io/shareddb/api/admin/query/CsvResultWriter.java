package io.shareddb.api.admin.query;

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
    private static final String BEGINS_FORMULA = "=+-@\t\r";
    private static final int PIECE_BYTES = 3 * 1024; // A multiple of three needs no Base64 padding.

    private final OutputStream out;
    private final boolean formulas;
    private List<Column> columns = List.of();

    /**
     * Creates a writer.
     *
     * @param formulas whether text that starts like a formula is written without the protective apostrophe
     */
    public CsvResultWriter(OutputStream out, boolean formulas) {
        this.out = new BufferedOutputStream(out);
        this.formulas = formulas;
    }

    @Override
    public void begin(List<Column> found) throws IOException {
        columns = found;
        for (int i = 0; i < found.size(); i++) {
            cell(i, ColumnForm.TEXT, found.get(i).name().getBytes(StandardCharsets.UTF_8));
        }
        endLine();
    }

    @Override
    public boolean row(List<byte @Nullable []> values) throws IOException {
        for (int i = 0; i < values.size(); i++) {
            cell(i, columns.get(i).form(), values.get(i));
        }
        endLine();
        return true;
    }

    /** Writes one field without copying the whole value, which may be megabytes long. */
    private void cell(int index, ColumnForm form, byte @Nullable [] value) throws IOException {
        if (index > 0) {
            out.write(',');
        }
        if (value == null) {
            return;
        }
        switch (form) {
            case INTEGER, DECIMAL, FLOAT -> out.write(value);
            case BIT -> out.write(new BigInteger(1, value).toString().getBytes(StandardCharsets.US_ASCII));
            case BINARY -> {
                text(base64(value, 0));
                for (int from = PIECE_BYTES; from < value.length; from += PIECE_BYTES) {
                    out.write(base64(value, from));
                }
            }
            case TEXT, JSON -> text(value);
        }
    }

    private static byte[] base64(byte[] value, int from) {
        return Base64.getEncoder().encode(Arrays.copyOfRange(value, from, Math.min(value.length, from + PIECE_BYTES)));
    }

    private void text(byte[] value) throws IOException {
        boolean quoted = value.length == 0;
        for (byte c : value) {
            quoted |= c == '"' || c == ',' || c == '\r' || c == '\n';
        }
        if (quoted) {
            out.write('"');
        }
        if (!formulas && value.length > 0 && BEGINS_FORMULA.indexOf(value[0]) >= 0) {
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
