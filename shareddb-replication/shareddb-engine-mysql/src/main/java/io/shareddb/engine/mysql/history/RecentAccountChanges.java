package io.shareddb.engine.mysql.history;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Tells from the text of the latest account statements which user names they cannot have added. Thread-safe. */
final class RecentAccountChanges {
    private static final int MAX_STATEMENTS = 256;
    private static final int MAX_STATEMENT_BYTES = 2048;

    /** Such a name has only one spelling in a statement without escapes. */
    private static final Pattern PLAIN_NAME = Pattern.compile("[\\w.-]+");

    private final Deque<Change> changes = new ArrayDeque<>(); // Guarded by this.
    private long forgottenSeq; // Guarded by this; any name may have been added up to this transaction.

    private record Change(long seq, String lowerCaseText) {}

    /** Adds the text of a committed statement, which stays the caller's. */
    synchronized void add(long seq, ByteBuf statement) {
        if (statement.readableBytes() > MAX_STATEMENT_BYTES) {
            forgottenSeq = seq;
            return;
        }
        String text = statement.toString(StandardCharsets.ISO_8859_1).toLowerCase(Locale.ROOT);
        // These are reloads of the grant tables, escapes, anonymous accounts, and accounts without their name.
        if (Stream.of("flush", "\\", "''", "\"\"", "``", "current_", "user(").anyMatch(text::contains)) {
            forgottenSeq = seq;
            return;
        }
        if (changes.size() == MAX_STATEMENTS) {
            forgottenSeq = Math.max(forgottenSeq, changes.removeFirst().seq());
        }
        changes.addLast(new Change(seq, text));
    }

    /** Returns whether a statement after {@code seq} may have added an anonymous account or one of {@code user}. */
    synchronized boolean mayHaveAdded(String user, long seq) {
        boolean plain = PLAIN_NAME.matcher(user).matches();
        String name = user.toLowerCase(Locale.ROOT);
        return seq < forgottenSeq
                || changes.stream()
                        .anyMatch(change -> change.seq() > seq
                                && (!plain || change.lowerCaseText().contains(name)));
    }
}
