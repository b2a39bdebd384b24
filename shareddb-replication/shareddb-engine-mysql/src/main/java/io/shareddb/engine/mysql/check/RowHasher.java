package io.shareddb.engine.mysql.check;

import io.shareddb.engine.mysql.client.BulkConnection.RowSink;
import io.shareddb.log.io.Sha256;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/** Hashes a stream of rows in constant memory, regardless of the row size. Not thread-safe. */
final class RowHasher implements RowSink {
    private static final long NULL_LENGTH = -1;

    private final int keyColumns;
    private final Listener listener;
    private final MessageDigest digest = Sha256.newDigest();
    private final ByteBuffer longBuffer = ByteBuffer.allocate(Long.BYTES);
    private int column;
    private long keyHash;

    /** Receives the hashes of each row once the row is complete. */
    interface Listener {
        void onRow(long keyHash, long rowHash);
    }

    /**
     * Creates a hasher for one table.
     *
     * @param keyColumns the number of leading columns that form the key
     */
    RowHasher(int keyColumns, Listener listener) {
        this.keyColumns = keyColumns;
        this.listener = listener;
    }

    @Override
    public void nullValue() {
        beginValue(NULL_LENGTH);
    }

    @Override
    public void beginValue(long length) {
        if (column++ == keyColumns) {
            keyHash = finishHash();
            update(keyHash);
        }
        update(length);
    }

    @Override
    public void bytes(byte[] buffer, int offset, int length) {
        digest.update(buffer, offset, length);
    }

    @Override
    public void endRow() {
        long rowHash = finishHash();
        listener.onRow(column > keyColumns ? keyHash : rowHash, rowHash);
        column = 0;
    }

    private void update(long value) {
        digest.update(longBuffer.clear().putLong(value).flip());
    }

    private long finishHash() {
        return ByteBuffer.wrap(digest.digest()).getLong();
    }
}
