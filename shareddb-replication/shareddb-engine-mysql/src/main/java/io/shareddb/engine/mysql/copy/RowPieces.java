package io.shareddb.engine.mysql.copy;

import io.shareddb.engine.mysql.client.RowSink;
import io.shareddb.engine.snapshot.ProgressMeter;
import io.shareddb.engine.snapshot.SnapshotFrame;
import io.shareddb.engine.snapshot.SnapshotWriter;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Writes the rows of one table in chunks of a fixed size, regardless of value boundaries. Not thread-safe. */
final class RowPieces implements RowSink {
    private static final int PIECE = 256 << 10;

    private final SnapshotWriter writer;
    private final int table;
    private final ProgressMeter meter;
    private final Runnable written;
    private final ByteBuffer piece = ByteBuffer.allocate(PIECE);
    private int ended; // The number of rows that end in the current chunk.
    private long rows;

    /**
     * Creates a writer for one table.
     *
     * @param written runs after each chunk
     */
    RowPieces(SnapshotWriter writer, int table, ProgressMeter meter, Runnable written) {
        this.writer = writer;
        this.table = table;
        this.meter = meter;
        this.written = written;
    }

    @Override
    public void nullValue() throws IOException {
        length(0);
    }

    @Override
    public void value(long length) throws IOException {
        length((int) length + 1); // A value has at most 1 GB.
    }

    private void length(int value) throws IOException {
        if (piece.remaining() < Integer.BYTES) {
            flush();
        }
        piece.putInt(value);
    }

    @Override
    public void bytes(byte[] buffer, int offset, int length) throws IOException {
        int done = 0;
        while (done < length) {
            if (!piece.hasRemaining()) {
                flush();
            }
            int some = Math.min(piece.remaining(), length - done);
            piece.put(buffer, offset + done, some);
            done += some;
        }
    }

    @Override
    public void endRow() {
        ended++;
    }

    private void flush() throws IOException {
        piece.flip();
        writer.write(new SnapshotFrame.Rows(table, ended, piece));
        piece.clear();
        rows += ended;
        meter.rows(table, ended);
        ended = 0;
        written.run();
    }

    /** Flushes the last chunk and writes the end of the table. */
    void end() throws IOException {
        if (piece.position() > 0) {
            flush();
        }
        writer.write(new SnapshotFrame.TableEnd(table, rows));
        meter.tableEnd(table);
        written.run();
    }
}
