package io.shareddb.proxy.mysql.state;

import io.shareddb.protocol.capability.ServerStatus;
import io.shareddb.protocol.capability.StatusFlag;
import io.shareddb.proxy.mysql.backend.ConnectionRole;

/** The status flags that the engines last reported for a session. Event loop only. */
final class TransactionState {
    private ServerStatus writerStatus = ServerStatus.AUTOCOMMIT;
    private ServerStatus lastStatus = ServerStatus.AUTOCOMMIT;
    private long transactionStartNanos;

    void onResponse(ConnectionRole role, ServerStatus status) {
        lastStatus = status.sessionFlags();
        if (role == ConnectionRole.WRITER) {
            boolean begins = !inTransaction() && lastStatus.has(StatusFlag.IN_TRANSACTION);
            writerStatus = lastStatus;
            if (begins) {
                transactionStartNanos = System.nanoTime();
            }
        }
    }

    /** Returns the {@link System#nanoTime} at which the open transaction began. */
    long transactionStartNanos() {
        return transactionStartNanos;
    }

    ServerStatus lastStatus() {
        return lastStatus;
    }

    /** Returns whether a transaction is open on the leader. */
    boolean inTransaction() {
        return writerStatus.has(StatusFlag.IN_TRANSACTION);
    }

    void onTransactionEnded() {
        writerStatus = writerStatus.without(StatusFlag.IN_TRANSACTION);
        lastStatus = lastStatus.without(StatusFlag.IN_TRANSACTION).without(StatusFlag.IN_READ_ONLY_TRANSACTION);
    }

    boolean isAutocommit() {
        return writerStatus.has(StatusFlag.AUTOCOMMIT);
    }

    void disableBackslashEscapes() {
        lastStatus = lastStatus.with(StatusFlag.NO_BACKSLASH_ESCAPES);
    }
}
