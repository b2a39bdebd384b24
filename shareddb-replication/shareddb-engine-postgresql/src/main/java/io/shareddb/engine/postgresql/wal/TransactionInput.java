package io.shareddb.engine.postgresql.wal;

import io.shareddb.log.history.TransactionRecord;
import io.shareddb.log.io.BulkInputStream;
import java.nio.ByteBuffer;
import java.util.Iterator;

/** The bytes of a transaction of the Raft log. Not thread-safe. */
final class TransactionInput extends BulkInputStream {
    private final Iterator<ByteBuffer> fragments;
    private ByteBuffer current = ByteBuffer.allocate(0);

    TransactionInput(TransactionRecord transaction) {
        this.fragments = transaction.events();
    }

    @Override
    protected int readBulk(byte[] buffer, int offset, int length) {
        while (!current.hasRemaining()) {
            if (!fragments.hasNext()) {
                return -1;
            }
            current = fragments.next();
        }
        int count = Math.min(length, current.remaining());
        current.get(buffer, offset, count);
        return count;
    }
}
