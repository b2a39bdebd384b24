package io.shareddb.engine.history.search;

import io.shareddb.engine.history.changes.TransactionOverview;
import io.shareddb.engine.history.changes.TransactionOverview.LoggedStatement;
import io.shareddb.engine.history.changes.TransactionOverview.TableCounts;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The criteria of a search in the transaction history. An empty criterion matches every transaction.
 *
 * @param table a changed table, as {@code database.table}
 * @param kind the kind of change
 * @param text a case-insensitive substring of the transaction id, of a statement or of a table name
 * @param key the primary key of a changed row of {@code table}, with its values joined by commas
 */
public record HistoryFilter(Optional<String> table, Optional<Kind> kind, Optional<String> text, Optional<String> key) {
    public HistoryFilter {
        if (key.isPresent() && table.isEmpty()) {
            throw new IllegalArgumentException("a filter by key requires a table (key: " + key.get() + ")");
        }
    }

    /** A kind of change that a transaction made to at least one table. */
    public enum Kind {
        INSERT,
        UPDATE,
        DELETE,
        /** A statement that is logged as text, usually DDL. */
        SCHEMA;

        boolean occursIn(TableCounts table) {
            return switch (this) {
                case INSERT -> table.inserted() > 0;
                case UPDATE -> table.updated() > 0;
                case DELETE -> table.deleted() > 0;
                case SCHEMA -> false;
            };
        }
    }

    /**
     * The prefix of the cluster's internal database, which holds the audit log. Its transactions match only if the
     * filter names one of its tables.
     */
    private static final String INTERNAL_TABLE_PREFIX = "shareddb.";

    private static final Pattern INTERNAL_DDL =
            Pattern.compile("CREATE (TABLE|DATABASE) IF NOT EXISTS shareddb(\\.|$)");

    HistoryFilter withoutText() {
        return new HistoryFilter(table, kind, Optional.empty(), key);
    }

    /** Returns whether the transaction meets all criteria except the key. */
    boolean matches(TransactionOverview transaction) {
        return (table.isPresent() || !isInternal(transaction))
                && matchesTableAndKind(transaction)
                && text.map(substring -> containsText(transaction, substring)).orElse(true);
    }

    static boolean isInternal(TransactionOverview transaction) {
        if (transaction.tables().isEmpty()) {
            return transaction.statements().stream()
                    .anyMatch(
                            statement -> INTERNAL_DDL.matcher(statement.text()).lookingAt());
        }
        return transaction.tables().stream().allMatch(changed -> changed.name().startsWith(INTERNAL_TABLE_PREFIX));
    }

    private boolean matchesTableAndKind(TransactionOverview transaction) {
        if (kind.filter(Kind.SCHEMA::equals).isPresent()) {
            return transaction.statements().stream()
                    .anyMatch(statement ->
                            table.map(name -> mentionsTable(statement, name)).orElse(true));
        }
        if (table.isEmpty() && kind.isEmpty()) {
            return true;
        }
        return transaction.tables().stream()
                        .filter(changed -> table.map(changed.name()::equals).orElse(true))
                        .anyMatch(this::matchesKind)
                || (kind.isEmpty()
                        && transaction.statements().stream()
                                .anyMatch(statement -> mentionsTable(statement, table.orElse(""))));
    }

    private boolean matchesKind(TableCounts table) {
        return kind.map(wanted -> wanted.occursIn(table)).orElse(true);
    }

    /** Returns whether the statement contains the table's name as a word, with its database or in that database. */
    private static boolean mentionsTable(LoggedStatement statement, String table) {
        int dot = table.indexOf('.');
        String name = table.substring(dot + 1);
        if (name.isEmpty() || !statement.text().contains(name)) {
            return name.isEmpty();
        }
        String database = table.substring(0, Math.max(0, dot));
        String qualified = Pattern.quote(database) + "[`\"]?\\s*\\.\\s*[`\"]?";
        String unqualified = "|(?<!\\.\\s{0,8}[`\"]?)";
        String start = qualified + (statement.database().equals(database) ? unqualified : "");
        return Pattern.compile("(?U)(?<![\\w$])(?:" + start + ")" + Pattern.quote(name) + "(?![\\w$])")
                .matcher(statement.text())
                .find();
    }

    private static boolean containsText(TransactionOverview transaction, String substring) {
        String wanted = substring.toLowerCase(Locale.ROOT);
        return String.valueOf(transaction.seq()).equals(wanted)
                || transaction.transactionId().toLowerCase(Locale.ROOT).contains(wanted)
                || transaction.tables().stream()
                        .anyMatch(table -> table.name().toLowerCase(Locale.ROOT).contains(wanted))
                || transaction.statements().stream()
                        .anyMatch(statement ->
                                statement.text().toLowerCase(Locale.ROOT).contains(wanted));
    }
}
