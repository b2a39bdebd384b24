package io.shareddb.log.io;

import java.io.IOException;
import java.io.InputStream;

/** An input stream whose subclasses implement only the bulk read. */
public abstract class BulkInputStream extends InputStream {
    /** Reads between 1 and {@code length} bytes and returns their number, or -1 at the end of the stream. */
    protected abstract int readBulk(byte[] buffer, int offset, int length) throws IOException;

    @Override
    public final int read(byte[] buffer, int offset, int length) throws IOException {
        return length == 0 ? 0 : readBulk(buffer, offset, length);
    }

    @Override
    public final int read() throws IOException {
        byte[] one = new byte[1];
        return readBulk(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }
}
