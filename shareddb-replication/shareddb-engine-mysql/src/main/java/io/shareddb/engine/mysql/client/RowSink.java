package io.shareddb.engine.mysql.client;

import java.io.IOException;

/** Takes the values of rows, in order, as the engine sends them. One thread. */
public interface RowSink {
    /** Drops all rows. */
    RowSink NOWHERE = new RowSink() {
        @Override
        public void nullValue() {}

        @Override
        public void value(long length) {}

        @Override
        public void bytes(byte[] buffer, int offset, int length) {}

        @Override
        public void endRow() {}
    };

    /** SQL's NULL. */
    void nullValue() throws IOException;

    /** A value of {@code length} bytes begins; the bytes follow. */
    void value(long length) throws IOException;

    /** The next bytes of the value; {@code buffer} is valid during the call only. */
    void bytes(byte[] buffer, int offset, int length) throws IOException;

    /** All values of the row were told. */
    void endRow() throws IOException;
}
