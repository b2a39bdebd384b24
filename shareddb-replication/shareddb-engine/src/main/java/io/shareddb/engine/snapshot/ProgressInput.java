package io.shareddb.engine.snapshot;

import io.shareddb.log.io.BulkInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** Reports each megabyte that is read from a stream, which stays the caller's. Not thread-safe. */
public final class ProgressInput extends BulkInputStream {
    private static final int INTERVAL_BYTES = 1 << 20;

    private final InputStream in;
    private final FilesWriter.Progress progress;
    private long totalBytes;
    private @Nullable IOException failure;

    public ProgressInput(InputStream in, FilesWriter.Progress progress) {
        this.in = in;
        this.progress = progress;
    }

    @Override
    protected int readBulk(byte[] buffer, int offset, int length) throws IOException {
        try {
            int count = in.read(buffer, offset, length);
            totalBytes += Math.max(0, count);
            if (totalBytes % INTERVAL_BYTES < count) {
                progress.onProgress(totalBytes);
            }
            return count;
        } catch (IOException e) {
            failure = e;
            throw e;
        }
    }

    /** Throws the exception of the stream or of the listener, if there was one. Neither concerns the content. */
    public void rethrowFailure() throws IOException {
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
