package io.shareddb.engine.postgresql.query;

import java.io.IOException;
import java.io.Reader;
import java.nio.CharBuffer;
import java.util.Arrays;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Divides a script into commands as {@code psql} does, and keeps only one of them in memory. Not thread-safe. */
public final class PsqlScript {
    /** The lexer and the driver hold several copies of a command. */
    static final int MAX_COMMAND_CHARS = Math.clamp(Runtime.getRuntime().maxMemory() / 32, 8 << 20, 256 << 20);

    private static final int CHUNK_CHARS = 64 << 10;

    /** Exceeds the tag of a dollar quote, which the lexer recognizes only if it is complete. */
    private static final int LOOKAHEAD_CHARS = 1024;

    private static final Set<String> END_OF_ROWS = Set.of("\\.", "\\.\n", "\\.\r\n");

    /** The way in which a command is executed. */
    public enum Kind {
        SQL,
        /** {@code COPY ... FROM stdin}, whose rows {@link #nextRow} returns. */
        COPY,
        /** A line that starts with a backslash. */
        META
    }

    /** One command, without leading comments. */
    public record Command(Kind kind, String text) {}

    private final Reader in;
    private char[] buffer = {};
    private int start;
    private int position;
    private int line = 1;
    private boolean standardStrings;

    public PsqlScript(Reader in) {
        this.in = in;
    }

    /** Returns the line, from 1, on which the last command or row starts. */
    public int line() {
        return line;
    }

    /**
     * Returns the next command, or null at the end of the script.
     *
     * @param standardStrings the session's current value of {@code standard_conforming_strings}
     */
    public @Nullable Command next(boolean standardStrings) throws IOException {
        this.standardStrings = standardStrings;
        String first;
        do {
            discardConsumed();
            first = nextToken();
        } while ("".equals(first) || ";".equals(first));
        if (first == null) {
            return null;
        }
        Kind kind = first.equals("\\") ? Kind.META : readStatement(first);
        if (kind != Kind.SQL) {
            finishLine();
        }
        return new Command(kind, consumed().strip());
    }

    /** Reads up to a semicolon that is neither within parentheses nor within {@code BEGIN ATOMIC ... END}. */
    private Kind readStatement(String first) throws IOException {
        Kind kind = Kind.SQL;
        int parentheses = 0;
        int blocks = 0;
        String previous = "";
        for (String token = first; token != null; token = nextToken()) {
            if (token.equals(";") && parentheses <= 0 && blocks == 0) {
                break;
            }
            switch (token) {
                case "(" -> parentheses++;
                case ")" -> parentheses--;
                case "atomic" ->
                    blocks += first.equals("create") && parentheses == 0 && previous.equals("begin") ? 1 : 0;
                case "case" -> blocks += blocks > 0 ? 1 : 0;
                case "end" -> blocks = Math.max(0, blocks - 1);
                case "stdin" ->
                    kind = first.equals("copy") && parentheses == 0 && previous.equals("from") ? Kind.COPY : kind;
                default -> {}
            }
            previous = token.isEmpty() ? previous : token;
        }
        return kind;
    }

    /**
     * Returns the next line of {@code COPY} data with its line break, or null after the last one.
     *
     * @throws IOException if the script ends first, which indicates a truncated file
     */
    public @Nullable String nextRow() throws IOException {
        discardConsumed();
        finishLine();
        String row = consumed();
        if (row.isEmpty()) {
            throw new IOException("the file ends within the data of a COPY (expected: a line with \\.)");
        }
        return END_OF_ROWS.contains(row) ? null : row;
    }

    private @Nullable String nextToken() throws IOException {
        int end;
        do {
            end = position < buffer.length ? DriverTokens.end(buffer, position, standardStrings) : position;
        } while (end + LOOKAHEAD_CHARS > buffer.length && fill());
        String token = end == position ? null : DriverTokens.text(buffer, position, end);
        position = end;
        return token;
    }

    private void finishLine() throws IOException {
        while (position < buffer.length || fill()) {
            if (buffer[position++] == '\n') {
                return;
            }
        }
    }

    private String consumed() {
        return new String(buffer, start, position - start);
    }

    private void discardConsumed() {
        for (; start < position; start++) {
            line += buffer[start] == '\n' ? 1 : 0;
        }
    }

    /** Appends input to the current command. Returns false, and changes nothing, at the end of the input. */
    private boolean fill() throws IOException {
        int kept = buffer.length - start;
        if (kept > MAX_COMMAND_CHARS) {
            throw new IOException("a statement or row is longer than " + (MAX_COMMAND_CHARS >> 20)
                    + " MiB; raise the operator's -Xmx, or load the file with psql");
        }
        // The lexer scans an incomplete token again after each call, so the buffer must grow geometrically.
        int wanted = Math.max(CHUNK_CHARS, Math.min(kept, MAX_COMMAND_CHARS + 1 - kept));
        CharBuffer grown = CharBuffer.allocate(kept + wanted).put(buffer, start, kept);
        int count = 0;
        while (count >= 0 && grown.hasRemaining()) {
            count = in.read(grown);
        }
        if (grown.position() == kept) {
            return false;
        }
        buffer = grown.hasRemaining() ? Arrays.copyOf(grown.array(), grown.position()) : grown.array();
        position -= start;
        start = 0;
        return true;
    }
}
