package io.shareddb.engine.mysql.dump;

import java.io.IOException;
import java.io.InputStream;

/** A stream that is defined by how it reads several bytes. */
public abstract class BulkInputStream extends InputStream {
    /** Reads 1 to {@code length} bytes and returns their number, or -1 at the end. */
    protected abstract int readSome(byte[] into, int offset, int length) throws IOException;

    @Override
    public final int read(byte[] into, int offset, int length) throws IOException {
        return length == 0 ? 0 : readSome(into, offset, length);
    }

    @Override
    public final int read() throws IOException {
        byte[] one = new byte[1];
        return readSome(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }
}
