package io.shareddb.engine.mysql.copy;

import io.shareddb.engine.mysql.client.RowSink;
import io.shareddb.engine.snapshot.ProgressMeter;
import io.shareddb.engine.snapshot.SnapshotFrame;
import io.shareddb.engine.snapshot.SnapshotWriter;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Writes the rows of one table in chunks of a fixed size, regardless of value boundaries. Not thread-safe. */
final class RowChunkWriter implements RowSink {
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
        meter.rows(tableId, rowsInChunk);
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
