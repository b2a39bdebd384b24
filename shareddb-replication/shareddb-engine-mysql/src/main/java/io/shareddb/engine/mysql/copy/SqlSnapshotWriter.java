package io.shareddb.engine.mysql.copy;

import io.shareddb.engine.mysql.admin.Columns;
import io.shareddb.engine.mysql.catalog.TableName;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.client.BulkConnection.RowSink;
import io.shareddb.engine.snapshot.ProgressMeter;
import io.shareddb.engine.snapshot.SnapshotFrame;
import io.shareddb.engine.snapshot.SnapshotFrame.Statement.Kind;
import io.shareddb.engine.snapshot.SnapshotProgress;
import io.shareddb.engine.snapshot.SnapshotWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Writes the parts of a snapshot that are the same for all flavors. Confined to one thread, except that other threads
 * may read the rows of tables.
 */
public final class SqlSnapshotWriter implements SnapshotSink {
    private final SnapshotWriter writer;
    private final Consumer<SnapshotProgress> progress;
    private final Consumer<String> differences;
    private final ProgressMeter meter = new ProgressMeter();
    private final AtomicInteger tableCount = new AtomicInteger();

    public SqlSnapshotWriter(SnapshotWriter writer, Consumer<SnapshotProgress> progress, Consumer<String> differences) {
        this.writer = writer;
        this.progress = progress;
        this.differences = differences;
    }

    @Override
    public synchronized void reportDifference(String difference) {
        differences.accept(difference);
    }

    @Override
    public void begin(SnapshotFrame.Header header) throws IOException {
        meter.begin(header.estimatedBytes());
        writer.write(header);
    }

    @Override
    public void write(List<SnapshotFrame> frames) throws IOException {
        for (SnapshotFrame frame : frames) {
            writer.write(frame);
        }
    }

    @Override
    public void restart(String reason) throws IOException {
        tableCount.set(0);
        writer.write(new SnapshotFrame.Restart(reason));
    }

    @Override
    public void end() throws IOException {
        writer.write(new SnapshotFrame.End(meter.rows()));
        writer.flush();
        report("done");
    }

    @Override
    public void copyRows(BulkConnection connection, TableCopy tableCopy) throws IOException {
        Columns columns = tableCopy.columns();
        if (!tableCopy.hasValues()) {
            return;
        }
        TableName table = tableCopy.table();
        String name = table.database() + "." + table.name();
        int id = tableCount.incrementAndGet();
        writer.write(new SnapshotFrame.Table(
                id, table.database(), table.name(), tableCopy.size(), columns.names(), columns.loadExpressions()));
        meter.beginTable(id, tableCopy.size());
        RowChunkWriter chunkWriter = new RowChunkWriter(writer, id, meter, () -> report(name));
        connection.read(tableCopy.query(), chunkWriter);
        chunkWriter.finish();
    }

    private synchronized void report(String phase) {
        progress.accept(new SnapshotProgress(phase, meter.percent(), meter.rows(), writer.uncompressedBytes()));
    }

    /** Returns a frame for a statement that does not depend on session settings. */
    public static SnapshotFrame plainFrame(Kind kind, String name, String database, String sql) {
        return new SnapshotFrame.Statement(kind, name, database, "", "", "", sql);
    }

    /** Writes the rows of one table in chunks of a fixed size, regardless of value boundaries. Not thread-safe. */
    private static final class RowChunkWriter implements RowSink {
        private static final int CHUNK_BYTES = 256 << 10;

        private final SnapshotWriter writer;
        private final int tableId;
        private final ProgressMeter meter;
        private final Runnable onChunkWritten;
        private final ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
        private int rowsInChunk; // The number of rows that end in the current chunk.
        private long totalRows;

        /**
         * Creates a writer for one table.
         *
         * @param onChunkWritten runs after each chunk
         */
        RowChunkWriter(SnapshotWriter writer, int tableId, ProgressMeter meter, Runnable onChunkWritten) {
            this.writer = writer;
            this.tableId = tableId;
            this.meter = meter;
            this.onChunkWritten = onChunkWritten;
        }

        @Override
        public void nullValue() throws IOException {
            writeLength(0);
        }

        @Override
        public void beginValue(long length) throws IOException {
            writeLength((int) length + 1); // A value has at most 1 GB.
        }

        private void writeLength(int value) throws IOException {
            if (chunk.remaining() < Integer.BYTES) {
                flush();
            }
            chunk.putInt(value);
        }

        @Override
        public void bytes(byte[] buffer, int offset, int length) throws IOException {
            int copied = 0;
            while (copied < length) {
                if (!chunk.hasRemaining()) {
                    flush();
                }
                int count = Math.min(chunk.remaining(), length - copied);
                chunk.put(buffer, offset + copied, count);
                copied += count;
            }
        }

        @Override
        public void endRow() {
            rowsInChunk++;
        }

        private void flush() throws IOException {
            chunk.flip();
            writer.write(new SnapshotFrame.Rows(tableId, rowsInChunk, chunk));
            chunk.clear();
            totalRows += rowsInChunk;
            meter.addRows(tableId, rowsInChunk);
            rowsInChunk = 0;
            onChunkWritten.run();
        }

        /** Flushes the last chunk and writes the end of the table. */
        void finish() throws IOException {
            if (chunk.position() > 0) {
                flush();
            }
            writer.write(new SnapshotFrame.TableEnd(tableId, totalRows));
            meter.endTable(tableId);
            onChunkWritten.run();
        }
    }
}
