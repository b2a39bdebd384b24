package io.shareddb.engine.mysql.client;

import java.io.IOException;

/** Supplies the data that an engine reads as a local file. Called on one thread. */
@FunctionalInterface
public interface RowSource {
    /**
     * Blocks until more bytes are available and stores them at the start of {@code buffer}.
     *
     * @return the number of bytes, at least 1, or -1 at the end of the data
     */
    int read(byte[] buffer) throws IOException;
}
