package io.shareddb.engine.mysql.history;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.mysql.changes.EventCursor;
import io.shareddb.log.history.LogHistory.CommitObserver;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.binlog.QueryEvent;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds DDL and account statements in the binlog events of committed transactions. Thread-safe. */
public final class LoggedStatements implements CommitObserver {

    private final List<CommitObserver> ddlObservers = new CopyOnWriteArrayList<>();
    private final Runnable onAccountChange;
    private final RecentAccountChanges recent = new RecentAccountChanges();
    private volatile long accountsSeq;

    /** @param onAccountChange runs on the log's thread after {@link #accountsSeq} has advanced, and must not block */
    public LoggedStatements(Runnable onAccountChange) {
        this.onAccountChange = onAccountChange;
    }

    /**
     * Returns the sequence number of the last observed transaction that may have changed accounts or privileges, or 0
     * if there was none. The value is updated before the history publishes the commit.
     */
    public long accountsSeq() {
        return accountsSeq;
    }

    /** Returns whether an observed transaction after {@code seq} may have added an account that matches a name. */
    public boolean mayHaveAddedAccount(String user, long seq) {
        return recent.mayHaveAdded(user, seq);
    }

    /** Adds a listener for DDL. It runs on the log's thread before the commit is published, and must not block. */
    public void addDdlListener(Consumer<LoggedDdl> listener) {
        ddlObservers.add(LoggedDdl.observer(listener));
    }

    @Override
    public void onCommitted(long seq, @Nullable ByteBuffer events) {
        if (events != null && AccountStatements.mayChangeAccounts(events)) {
            recent.add(seq, AccountStatements.firstStatement(events));
            accountsSeq = seq;
            onAccountChange.run();
        }
        ddlObservers.forEach(observer -> observer.onCommitted(seq, events));
    }

    /**
     * Detects transactions that may change accounts or privileges, such as {@code GRANT}, {@code ALTER USER} and
     * {@code FLUSH PRIVILEGES}. Other DDL, such as {@code CREATE VIEW users}, can cause a false positive. A
     * transaction that only changes rows never matches. Stateless.
     */
    static final class AccountStatements {

        private static final int CHUNK_BYTES = 4096;
        private static final int MAX_KEYWORD_LENGTH = "privileges".length();
        private static final Set<String> KEYWORDS = Set.of("user", "role", "grant", "revoke", "password", "privileges");
        private static final Pattern TABLE_STATEMENT = Pattern.compile("(?:create|alter|drop|truncate) table ");

        private AccountStatements() {}

        /**
         * Returns whether the transaction may contain an account statement.
         *
         * @param events the events of a transaction, starting with its GTID event, or null if the transaction is
         *     too large to be a single statement
         */
        static boolean mayChangeAccounts(@Nullable ByteBuffer events) {
            if (events == null) {
                return false;
            }
            ByteBuf query = firstStatement(events);
            int length = query.readableBytes();
            for (int offset = 0; offset < length; offset += CHUNK_BYTES - MAX_KEYWORD_LENGTH) {
                String lowerCase = query.toString(
                                offset, Math.min(CHUNK_BYTES, length - offset), StandardCharsets.ISO_8859_1)
                        .toLowerCase(Locale.ROOT);
                if (offset == 0 && TABLE_STATEMENT.matcher(lowerCase).lookingAt()) {
                    return false;
                }
                if (KEYWORDS.stream().anyMatch(lowerCase::contains)) {
                    return true;
                }
            }
            return false;
        }

        /** Returns a view of the text that follows the GTID event, which is empty if that is no statement. */
        private static ByteBuf firstStatement(ByteBuffer events) {
            EventCursor cursor = new EventCursor(events);
            if (!cursor.moveToSecondEvent() || cursor.type() != EventType.QUERY) {
                return Unpooled.EMPTY_BUFFER;
            }
            // The rest of the event names the default database, also in the BEGIN of each of MySQL's transactions.
            return QueryEvent.text(cursor.view(), Checksum.CRC32).slice();
        }
    }
}
