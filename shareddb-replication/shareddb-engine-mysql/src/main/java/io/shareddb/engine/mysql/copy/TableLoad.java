package io.shareddb.engine.mysql.copy;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.client.BulkConnection.RowSource;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.engine.snapshot.ProgressMeter;
import io.shareddb.engine.snapshot.SnapshotFormatException;
import io.shareddb.engine.snapshot.SnapshotFrame;
import io.shareddb.protocol.packet.OkPacket;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Loads the rows of one table. One thread supplies chunks, and another thread sends them to the engine. */
final class TableLoad implements RowSource {
    private static final int MAX_QUEUED_CHUNKS = 4;
    private static final int MAX_WARNINGS = 1000;

    /** An element of the queue: a chunk of rows or the end marker. */
    private record Chunk(int count, ByteBuffer values, boolean last, long rows) {}

    private final SnapshotFrame.Table table;
    private final long statementBytes;
    private final ProgressMeter meter;
    private final BlockingQueue<Chunk> chunks = new ArrayBlockingQueue<>(MAX_QUEUED_CHUNKS);
    private final LoadDataEncoder encoder;

    private volatile boolean cancelled;

    // Loading thread only.
    private @Nullable Chunk current;
    private long sentBytes; // The bytes sent for the current statement.
    private boolean endReached;

    /**
     * Creates the load of one table.
     *
     * @param statementBytes the number of bytes after which a statement is ended and committed
     */
    TableLoad(SnapshotFrame.Table table, long statementBytes, ProgressMeter meter) {
        this.table = table;
        this.statementBytes = statementBytes;
        this.meter = meter;
        this.encoder = new LoadDataEncoder(table.columns().size());
    }

    String name() {
        return table.database() + "." + table.name();
    }

    /**
     * Enqueues a chunk of rows.
     *
     * @return false if the queue stayed full for {@code timeoutMillis}
     */
    boolean offer(SnapshotFrame.Rows rows, long timeoutMillis) throws InterruptedException {
        return chunks.offer(new Chunk(rows.count(), rows.values(), false, 0), timeoutMillis, TimeUnit.MILLISECONDS);
    }

    /**
     * Enqueues the end marker.
     *
     * @return false if the queue stayed full for {@code timeoutMillis}
     */
    boolean offerEnd(long rows, long timeoutMillis) throws InterruptedException {
        return chunks.offer(new Chunk(0, ByteBuffer.allocate(0), true, rows), timeoutMillis, TimeUnit.MILLISECONDS);
    }

    /** Cancels the load and discards the queued chunks. */
    void cancel() {
        cancelled = true;
        chunks.clear();
        if (!chunks.offer(new Chunk(0, ByteBuffer.allocate(0), true, 0))) {
            throw new IllegalStateException("another thread already supplies the rows of " + name());
        }
    }

    boolean cancelled() {
        return cancelled;
    }

    /**
     * Waits for the first rows.
     *
     * @return false if the table is empty
     */
    boolean awaitRows() throws IOException {
        return peek() != null;
    }

    /** Sends all rows to the engine and commits them. */
    void run(BulkConnection connection) throws IOException {
        String sql = loadStatement();
        while (peek() != null) {
            long rowsBefore = encoder.rows();
            sentBytes = 0;
            OkPacket ok = connection.load(sql, this);
            long rows = encoder.rows() - rowsBefore;
            List<String> harmful = ok.warnings() == 0
                    ? List.of()
                    : LoadWarnings.findHarmful(table, connection.rows("SHOW WARNINGS LIMIT " + MAX_WARNINGS));
            if (ok.affectedRows() != rows || !harmful.isEmpty()) {
                throw new EngineException("rows of " + name() + " were not loaded unchanged: the engine accepted "
                        + ok.affectedRows() + " of " + rows + ": " + harmful);
            }
            connection.execute("COMMIT");
        }
    }

    private String loadStatement() {
        List<String> targets = new ArrayList<>();
        List<String> assignments = new ArrayList<>();
        for (int i = 0; i < table.columns().size(); i++) {
            String column = table.columns().get(i);
            String conversion = table.conversions().get(i);
            if (conversion.isEmpty()) {
                targets.add(column);
            } else {
                String variable = "@c" + i;
                targets.add(variable);
                assignments.add(column + "=" + conversion.replace("?", variable));
            }
        }
        return "LOAD DATA LOCAL INFILE 'rows' INTO TABLE " + Quoting.identifier(table.database()) + "."
                + Quoting.identifier(table.name()) + " CHARACTER SET binary (" + String.join(",", targets) + ")"
                + (assignments.isEmpty() ? "" : " SET " + String.join(",", assignments));
    }

    /** Reads the text of the available rows, up to the end of the table or of the statement. */
    @Override
    public int read(byte[] buffer) throws IOException {
        if (sentBytes >= statementBytes && encoder.isAtRowBoundary()) {
            return -1;
        }
        int length = 0;
        while (length == 0) {
            Chunk chunk = peek();
            if (chunk == null) {
                return -1;
            }
            long stopBytes = Math.max(0, Math.min(Integer.MAX_VALUE, statementBytes - sentBytes));
            length = encoder.convert(chunk.values(), buffer, (int) stopBytes);
        }
        sentBytes += length;
        return length;
    }

    /** Returns the chunk that has unread bytes, or null if no chunk is left. */
    private @Nullable Chunk peek() throws IOException {
        while (!endReached && (current == null || !current.values().hasRemaining())) {
            Chunk next;
            try {
                next = chunks.take();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                InterruptedIOException interrupted = new InterruptedIOException("the load was aborted");
                interrupted.initCause(e);
                throw interrupted;
            }
            Optional.ofNullable(current).ifPresent(consumed -> meter.addRows(table.id(), consumed.count()));
            current = next;
            if (next.last()) {
                endReached = true;
                if (cancelled) {
                    throw new IOException("the copy was restarted");
                }
                if (!encoder.isAtRowBoundary() || encoder.rows() != next.rows()) {
                    throw new SnapshotFormatException("snapshot has " + encoder.rows() + " rows of " + name()
                            + " (expected: " + next.rows() + ")");
                }
            }
        }
        return endReached ? null : current;
    }

    /**
     * Separates the load warnings that indicate altered data from harmless ones. The engine also warns about an
     * {@code ENUM} value without a label, and about anything that the expression of a generated column raises.
     * Stateless.
     */
    private static final class LoadWarnings {
        private static final String DATA_TRUNCATED = "1265";

        /** The codes for too few or too many values in a row, and for a duplicate key with or without its name. */
        private static final Set<String> ROW_LOSS_CODES = Set.of("1261", "1262", "1062", "1586");

        private LoadWarnings() {}

        /** Returns the warnings that indicate lost or altered data, as readable text. */
        static List<String> findHarmful(SnapshotFrame.Table table, List<List<@Nullable String>> warnings) {
            List<String> harmful = new ArrayList<>();
            for (List<@Nullable String> warning : warnings) {
                String code = String.valueOf(warning.get(1));
                String message = String.valueOf(warning.get(2));
                if (ROW_LOSS_CODES.contains(code) || changesValue(table, code, message)) {
                    harmful.add(code + " " + message);
                }
            }
            return harmful;
        }

        private static boolean changesValue(SnapshotFrame.Table table, String code, String message) {
            for (int i = 0; i < table.columns().size(); i++) {
                String name = Quoting.unquote(table.columns().get(i));
                boolean mentionsColumn = message.contains("'" + name + "'") || message.contains("`" + name + "`");
                boolean isUnlabeledEnum = code.equals(DATA_TRUNCATED)
                        && !table.conversions().get(i).isEmpty();
                if (mentionsColumn && !isUnlabeledEnum) {
                    return true;
                }
            }
            return false;
        }
    }

    /**
     * Converts the row values of a snapshot to the default text format of {@code LOAD DATA}. Not thread-safe.
     *
     * <p>Tabs separate the values, and a line feed ends each row. Tabs, line feeds and backslashes within values are
     * escaped with a backslash, and {@code \N} represents NULL.
     */
    static final class LoadDataEncoder {
        /** The maximum number of bytes that the end of a value adds in one step. */
        private static final int RESERVED_BYTES = 4;

        private final int columns;
        private int column;
        private int lengthBytesRead; // The number of bytes read so far of the next length prefix.
        private int length;
        private int valueRemaining; // The unread bytes of the current value.
        private long rows;

        LoadDataEncoder(int columns) {
            this.columns = columns;
        }

        /** Returns the number of completed rows. */
        long rows() {
            return rows;
        }

        /** Returns whether the encoder is between two rows. */
        boolean isAtRowBoundary() {
            return column == 0 && lengthBytesRead == 0 && valueRemaining == 0;
        }

        /**
         * Converts as much of {@code values} as fits.
         *
         * @param out the output array of at least 16 bytes, which is filled from the start
         * @param stopBytes the output size in bytes after which conversion stops at the next row boundary
         * @return the number of bytes written to {@code out}
         */
        int convert(ByteBuffer values, byte[] out, int stopBytes) throws SnapshotFormatException {
            int position = 0;
            while (values.hasRemaining() && position < out.length - RESERVED_BYTES) {
                if (valueRemaining > 0) {
                    position = copyEscaped(values, out, position);
                } else {
                    length = length << 8 | (values.get() & 0xff);
                    if (++lengthBytesRead < Integer.BYTES) {
                        continue;
                    }
                    lengthBytesRead = 0;
                    if (length < 0) {
                        throw new SnapshotFormatException("value of " + length + " bytes (expected: at least 0)");
                    }
                    valueRemaining = Math.max(0, length - 1);
                    if (length == 0) {
                        out[position++] = '\\';
                        out[position++] = 'N';
                    }
                }
                if (valueRemaining == 0 && lengthBytesRead == 0) {
                    length = 0;
                    if (++column < columns) {
                        out[position++] = '\t';
                    } else {
                        out[position++] = '\n';
                        column = 0;
                        rows++;
                        if (position >= stopBytes) {
                            return position;
                        }
                    }
                }
            }
            return position;
        }

        private int copyEscaped(ByteBuffer values, byte[] out, int start) {
            byte[] source = values.array();
            int offset = values.arrayOffset() + values.position();
            int available = Math.min(valueRemaining, values.remaining());
            int limit = out.length - RESERVED_BYTES;
            int position = start;
            int consumed = 0;
            while (consumed < available && position < limit) {
                byte b = source[offset + consumed++];
                switch (b) {
                    case '\n' -> {
                        out[position++] = '\\';
                        out[position++] = 'n';
                    }
                    case '\t' -> {
                        out[position++] = '\\';
                        out[position++] = 't';
                    }
                    case '\\' -> {
                        out[position++] = '\\';
                        out[position++] = '\\';
                    }
                    default -> out[position++] = b;
                }
            }
            values.position(values.position() + consumed);
            valueRemaining -= consumed;
            return position;
        }
    }
}
