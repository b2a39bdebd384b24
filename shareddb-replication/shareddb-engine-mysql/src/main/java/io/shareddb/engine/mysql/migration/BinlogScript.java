package io.shareddb.engine.mysql.migration;

import io.shareddb.engine.EngineException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Splits the output of {@code mariadb-binlog} or {@code mysqlbinlog} into statements, and reads the position from its
 * comments. Text has one character per byte. Not thread-safe.
 */
final class BinlogScript {
    private static final String DELIMITER = "/*!*/;";
    private static final int MAX_STATEMENT_BYTES = 8 << 20;
    private static final Pattern EVENT = Pattern.compile("#\\d{6} .*? end_log_pos (\\d+)(?: CRC32 \\w+)?\\s+(.*)");

    private final InputStream in;
    private final ByteBuffer input = ByteBuffer.allocate(64 << 10).limit(0);
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private final StringBuilder statement = new StringBuilder();
    private final Listener listener;
    private Position position;
    private boolean started;
    private boolean delimited;
    private boolean inEventData;

    /** Receives the parts of a script. */
    interface Listener {
        /** Called before the statements of an event, with the position after that event. */
        void onEvent(String description, Position end) throws IOException;

        /** Receives the next line of a {@code BINLOG} statement. {@code last} has no text, and ends the statement. */
        void onEventData(String base64, boolean last) throws IOException;

        /** Receives any other statement. */
        void onStatement(String sql) throws IOException;
    }

    /** Creates a script whose first event starts at {@code position}. {@code in} stays the caller's. */
    BinlogScript(InputStream in, Position position, Listener listener) {
        this.in = in;
        this.position = position;
        this.listener = listener;
    }

    boolean isInEventData() {
        return inEventData;
    }

    /** Reads up to one line without blocking, and returns false if the program has printed nothing more. */
    boolean advance() throws IOException {
        if (!input.hasRemaining()) {
            input.position(0).limit(in.readNBytes(input.array(), 0, Math.min(input.capacity(), in.available())));
        }
        boolean advances = input.hasRemaining();
        while (input.hasRemaining()) {
            byte next = input.get();
            if (next == '\n') {
                onLine(line.toString(StandardCharsets.ISO_8859_1));
                line.reset();
                break;
            }
            line.write(next);
        }
        return advances;
    }

    private void onLine(String text) throws IOException {
        if (inEventData) {
            inEventData = !text.endsWith(DELIMITER);
            listener.onEventData(inEventData ? text : "", !inEventData);
        } else if (statement.isEmpty() && text.equals("BINLOG '")) {
            inEventData = true;
        } else if (statement.isEmpty() && text.startsWith("DELIMITER ")) {
            delimited = text.endsWith(DELIMITER);
        } else if (statement.isEmpty() && (text.isEmpty() || text.startsWith("#"))) {
            Matcher event = EVENT.matcher(text);
            if (event.matches()) {
                onEvent(Long.parseLong(event.group(1)), event.group(2));
            }
        } else if (delimited && text.endsWith(DELIMITER)) {
            String sql = statement
                    .append(text, 0, text.length() - DELIMITER.length())
                    .toString();
            statement.setLength(0);
            listener.onStatement(sql.strip());
        } else if (delimited && statement.append(text).append('\n').length() > MAX_STATEMENT_BYTES) {
            throw new EngineException("the statement before " + position + " is longer than 8 MB");
        }
    }

    private void onEvent(long endOffset, String description) throws IOException {
        if (description.startsWith("Start: binlog")) {
            position = started ? position.nextFile() : position;
            started = true;
        }
        position = new Position(position.file(), Math.max(position.offset(), endOffset));
        listener.onEvent(description, position);
    }
}
