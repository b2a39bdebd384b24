package io.shareddb.engine.mysql.history;

import io.shareddb.log.archive.CommitObserver;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Finds DDL and account statements in the binlog events of committed transactions. Thread-safe. */
public final class LoggedStatements implements CommitObserver {

    private final List<CommitObserver> ddlObservers = new CopyOnWriteArrayList<>();
    private volatile long accountsSeq;

    /**
     * Returns the sequence number of the last observed transaction that may have changed accounts or privileges, or 0
     * if there was none. The value is updated before the archive publishes the commit.
     */
    public long accountsSeq() {
        return accountsSeq;
    }

    /** Adds a listener for DDL. It runs on the log's thread before the commit is published, and must not block. */
    public void addDdlListener(Consumer<LoggedDdl> listener) {
        ddlObservers.add(LoggedDdl.observer(listener));
    }

    @Override
    public void onCommitted(long seq, @Nullable ByteBuffer events) {
        if (AccountStatements.mayChangeAccounts(events)) {
            accountsSeq = seq;
        }
        ddlObservers.forEach(observer -> observer.onCommitted(seq, events));
    }
}
