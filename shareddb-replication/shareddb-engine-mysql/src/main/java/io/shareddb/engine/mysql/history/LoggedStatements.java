package io.shareddb.engine.mysql.history;

import io.shareddb.log.archive.CommitObserver;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds DDL and account statements in the binlog events of committed transactions. Thread-safe. */
public final class LoggedStatements implements CommitObserver {
    private static final Logger log = LoggerFactory.getLogger(LoggedStatements.class);

    private final List<Consumer<LoggedDdl>> ddlListeners = new CopyOnWriteArrayList<>();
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
        ddlListeners.add(listener);
    }

    @Override
    public void onCommitted(long seq, @Nullable ByteBuffer events) {
        if (AccountStatements.mayChangeAccounts(events)) {
            accountsSeq = seq;
        }
        if (events == null || ddlListeners.isEmpty()) {
            return;
        }
        try {
            LoggedDdl.parse(seq, events).ifPresent(ddl -> ddlListeners.forEach(listener -> listener.accept(ddl)));
        } catch (RuntimeException e) { // A client's statement must not stop the log.
            log.warn("cannot examine a DDL statement: seq={}", seq, e);
        }
    }
}
