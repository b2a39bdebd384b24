package io.shareddb.engine.mysql.history;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Which transactions are wanted.
 *
 * @param table {@code database.table} that they changed; empty: any
 * @param kind what they did; empty: anything
 * @param text part of their GTID, of a statement or of a table's name, in any case; empty: anything
 * @param key of a row of {@code table} that they changed, as {@link RowKeys} writes it; empty: any
 */
public record HistoryFilter(Optional<String> table, Optional<Kind> kind, Optional<String> text, Optional<String> key) {
    public HistoryFilter {
        if (key.isPresent() && table.isEmpty()) {
            throw new IllegalArgumentException("key: " + key.get() + " (expected: together with a table)");
        }
    }

    /** For any row. */
    public HistoryFilter(Optional<String> table, Optional<Kind> kind, Optional<String> text) {
        this(table, kind, text, Optional.empty());
    }

    /** What a transaction did to at least one table. */
    public enum Kind {
        INSERT,
        UPDATE,
        DELETE,
        /** A statement that is in the history as text, mostly a change of definitions. */
        SCHEMA;

        boolean isIn(TableCounts table) {
            return switch (this) {
                case INSERT -> table.inserted() > 0;
                case UPDATE -> table.updated() > 0;
                case DELETE -> table.deleted() > 0;
                case SCHEMA -> false;
            };
        }
    }

    /** The cluster's own database, with its audit log: left out unless a table of it is asked for. */
    private static final String OWN = "shareddb.";

    private static final Pattern OWN_DEFINITION =
            Pattern.compile("CREATE (TABLE|DATABASE) IF NOT EXISTS shareddb(\\.|$)");

    /** Looks at all but the key. */
    boolean matches(TransactionOverview transaction) {
        return (table.isPresent() || !isOwn(transaction))
                && rowsMatch(transaction)
                && text.map(part -> contains(transaction, part)).orElse(true);
    }

    static boolean isOwn(TransactionOverview transaction) {
        if (transaction.tables().isEmpty()) {
            return transaction.statements().stream()
                    .anyMatch(statement ->
                            OWN_DEFINITION.matcher(statement.text()).lookingAt());
        }
        return transaction.tables().stream().allMatch(changed -> changed.name().startsWith(OWN));
    }

    private boolean rowsMatch(TransactionOverview transaction) {
        if (kind.filter(Kind.SCHEMA::equals).isPresent()) {
            return transaction.statements().stream()
                    .anyMatch(statement ->
                            table.map(name -> names(statement.text(), name)).orElse(true));
        }
        if (table.isEmpty() && kind.isEmpty()) {
            return true;
        }
        return transaction.tables().stream()
                        .filter(changed -> table.map(changed.name()::equals).orElse(true))
                        .anyMatch(this::did)
                || (kind.isEmpty()
                        && transaction.statements().stream()
                                .anyMatch(statement -> names(statement.text(), table.orElse(""))));
    }

    private boolean did(TableCounts table) {
        return kind.map(wanted -> wanted.isIn(table)).orElse(true);
    }

    /** The statement may leave out the database. */
    private static boolean names(String statement, String table) {
        return statement.contains(table.substring(table.indexOf('.') + 1));
    }

    private static boolean contains(TransactionOverview transaction, String part) {
        String wanted = part.toLowerCase(Locale.ROOT);
        return String.valueOf(transaction.seq()).equals(wanted)
                || transaction.gtid().toLowerCase(Locale.ROOT).contains(wanted)
                || transaction.tables().stream()
                        .anyMatch(table -> table.name().toLowerCase(Locale.ROOT).contains(wanted))
                || transaction.statements().stream()
                        .anyMatch(statement ->
                                statement.text().toLowerCase(Locale.ROOT).contains(wanted));
    }
}
