package io.shareddb.engine.postgresql.wal;

import io.shareddb.engine.postgresql.tar.Tar;
import io.shareddb.log.history.Fragment;
import io.shareddb.log.history.TransactionRecord;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * A whole data directory as one transaction of the Raft log. Its transaction ID is the end of the directory's WAL.
 * Stateless.
 *
 * <pre>u8 2 | tar archive</pre>
 */
public final class DataImage {
    static final byte KIND = 2;

    private DataImage() {}

    /** Receives the fragments of an image, and may block. */
    @FunctionalInterface
    public interface Sink {
        void accept(Fragment fragment) throws IOException;
    }

    /** Writes the files of a server that was shut down cleanly at {@code end}. */
    public static void write(Path data, WalPosition end, Sink sink) throws IOException {
        FragmentOutput out = new FragmentOutput(end, sink);
        out.write(KIND);
        Tar.create(data, out);
        out.emit(true);
    }

    /** Extracts an image into the empty directory {@code data}. Reads the log's files. */
    public static void extract(TransactionRecord image, Path data) throws IOException {
        InputStream in = new TransactionInput(image);
        if (in.read() != KIND) {
            throw new IOException("transaction " + image.seq() + " is not an image");
        }
        Tar.extractData(in, data);
    }

    private static final class FragmentOutput extends OutputStream {
        private final WalPosition end;
        private final Sink sink;
        private ByteBuffer buffer = ByteBuffer.allocate(Fragment.MAX_BYTES);
        private boolean first = true;

        FragmentOutput(WalPosition end, Sink sink) {
            this.end = end;
            this.sink = sink;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value});
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            int done = 0;
            while (done < length) {
                if (!buffer.hasRemaining()) {
                    emit(false);
                }
                int count = Math.min(length - done, buffer.remaining());
                buffer.put(bytes, offset + done, count);
                done += count;
            }
        }

        void emit(boolean last) throws IOException {
            sink.accept(PieceAssembler.fragment(first, last, end, buffer.flip()));
            buffer = ByteBuffer.allocate(Fragment.MAX_BYTES);
            first = false;
        }
    }
}
