package io.shareddb.engine.mysql.client;

import java.io.IOException;

/** Receives the values of rows in the order in which the engine sends them. Called on one thread. */
public interface RowSink {
    /** A sink that discards all rows. */
    RowSink DISCARD = new RowSink() {
        @Override
        public void nullValue() {}

        @Override
        public void beginValue(long length) {}

        @Override
        public void bytes(byte[] buffer, int offset, int length) {}

        @Override
        public void endRow() {}
    };

    /** Receives an SQL NULL. */
    void nullValue() throws IOException;

    /** Starts a value of {@code length} bytes, which are then passed to {@link #bytes}. */
    void beginValue(long length) throws IOException;

    /** Receives the next bytes of the value. {@code buffer} is valid only during the call. */
    void bytes(byte[] buffer, int offset, int length) throws IOException;

    /** Ends the row after its last value. */
    void endRow() throws IOException;
}
