package io.shareddb.replication.engine.parser;

import io.shareddb.replication.engine.parser.StatementTokens.Token;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What one {@code ALTER TABLE} leaves open for each engine to compute for itself: values of new columns, and the order
 * of rows. Places are those of characters in the text. Immutable.
 *
 * @param table the table's name as it stands in the text, with its database if that is named
 * @param database unquoted; empty for the session's
 * @param name of the table, unquoted
 * @param ifExists the text has {@code IF EXISTS}
 * @param numbersRows the result depends on the order in which the engine reads the rows: they are numbered, or the
 *     first ones of equal ones survive
 * @param items what is separated by commas
 */
public record AlterTable(
        String table, String database, String name, boolean ifExists, boolean numbersRows, List<Item> items) {
    private static final Set<String> NO_COLUMN = Set.of(
            "INDEX",
            "KEY",
            "CONSTRAINT",
            "PRIMARY",
            "UNIQUE",
            "FULLTEXT",
            "SPATIAL",
            "VECTOR",
            "FOREIGN",
            "CHECK",
            "PARTITION",
            "PERIOD",
            "SYSTEM");

    public AlterTable {
        items = List.copyOf(items);
    }

    /**
     * One change.
     *
     * @param numbers it adds a column that numbers the rows
     * @param key it adds a unique or primary key by a clause of its own
     * @param columns the new ones with a default that is computed
     */
    public record Item(int begin, int end, boolean numbers, boolean key, List<NewColumn> columns) {
        public Item {
            columns = List.copyOf(columns);
        }
    }

    /**
     * A new column whose default every engine would compute differently.
     *
     * @param name as it stands in the text
     * @param unlessExists the text has {@code IF NOT EXISTS}
     * @param begin of the default's expression
     * @param end of the default's expression
     * @param calls what differs
     * @param keys {@code UNIQUE} and {@code PRIMARY KEY} in the column's definition
     */
    public record NewColumn(
            String name, boolean unlessExists, int begin, int end, List<SessionCall> calls, List<KeyAttribute> keys) {
        public NewColumn {
            calls = List.copyOf(calls);
            keys = List.copyOf(keys);
        }

        /** Each row has another value. */
        public boolean variesByRow() {
            return calls.stream().anyMatch(SessionCall::variesByRow);
        }
    }

    /** {@code UNIQUE} or {@code PRIMARY KEY} behind a column. */
    public record KeyAttribute(int begin, int end, boolean primary) {}

    /** A new column numbers the rows. */
    public boolean addsNumbers() {
        return items.stream().anyMatch(Item::numbers);
    }

    /**
     * Engines that get it as text would not all do the same.
     *
     * @param ordered a key orders the rows, so that all engines number them alike
     */
    public boolean leavesOpen(boolean ordered) {
        return !items.isEmpty()
                && ((numbersRows && !ordered)
                        || items.stream().anyMatch(item -> !item.columns().isEmpty()));
    }

    /** Empty if the statement that begins at {@code at} is no {@code ALTER TABLE}. */
    static Optional<AlterTable> parse(StatementTokens tokens, int at, boolean settings) {
        int next = at + 1;
        boolean ignore = false;
        while (tokens.is(next, "ONLINE") || tokens.is(next, "IGNORE")) {
            ignore |= tokens.is(next, "IGNORE");
            next++;
        }
        if (!tokens.is(next, "TABLE")) {
            return Optional.empty();
        }
        next++;
        boolean ifExists = tokens.is(next, "IF");
        next += ifExists ? 2 : 0;
        int nameEnd = tokens.isSymbol(next + 1, '.') ? next + 3 : next + 1;
        String database = nameEnd == next + 3 ? tokens.get(next).text() : "";
        String table = tokens.text(next, nameEnd);
        String name = tokens.get(nameEnd - 1).text();
        next = nameEnd;
        if (tokens.is(next, "WAIT")) {
            next += 2;
        } else if (tokens.is(next, "NOWAIT")) {
            next++;
        }
        List<Item> items = new ArrayList<>();
        boolean numbers = ignore;
        while (!tokens.isEnd(next)) {
            int end = tokens.endOfItem(next);
            numbers |= numbersRows(tokens, next, end);
            items.add(item(tokens, next, end, settings));
            next = tokens.isSymbol(end, ',') ? end + 1 : end;
        }
        return Optional.of(new AlterTable(table, database, name, ifExists, numbers, items));
    }

    /** {@code AUTO_INCREMENT} of a column, not the table's option. */
    private static boolean numbersRows(StatementTokens tokens, int from, int to) {
        if (!tokens.is(from, "ADD") && !tokens.is(from, "MODIFY") && !tokens.is(from, "CHANGE")) {
            return false;
        }
        if (isSerial(tokens, from)) {
            return true;
        }
        for (int i = from; i < to; i++) {
            if (tokens.is(i, "AUTO_INCREMENT") && !tokens.isSymbol(i + 1, '=')) {
                return true;
            }
        }
        return false;
    }

    /** The type {@code SERIAL} implies {@code AUTO_INCREMENT}; a column may have that name as well. */
    private static boolean isSerial(StatementTokens tokens, int from) {
        int name = from + 1;
        while (tokens.is(name, "COLUMN")
                || tokens.is(name, "IF")
                || tokens.is(name, "NOT")
                || tokens.is(name, "EXISTS")
                || tokens.isSymbol(name, '(')) {
            name++;
        }
        return !NO_COLUMN.contains(tokens.get(name).upper())
                && tokens.is(name + (tokens.is(from, "CHANGE") ? 2 : 1), "SERIAL");
    }

    private static Item item(StatementTokens tokens, int from, int to, boolean settings) {
        int begin = tokens.get(from).begin();
        int end = tokens.get(to - 1).end();
        List<NewColumn> columns = new ArrayList<>();
        boolean key = false;
        if (tokens.is(from, "ADD")) {
            int next = tokens.is(from + 1, "COLUMN") ? from + 2 : from + 1;
            boolean unlessExists = tokens.is(next, "IF");
            next += unlessExists ? 3 : 0;
            if (tokens.isSymbol(next, '(')) {
                next++;
                while (next < to) {
                    int endOfColumn = Math.min(tokens.endOfItem(next), to);
                    column(tokens, next, endOfColumn, unlessExists, settings).ifPresent(columns::add);
                    next = endOfColumn + 1;
                }
            } else if (tokens.get(next).kind() == SqlTokens.Kind.WORD
                    && NO_COLUMN.contains(tokens.get(next).upper())) {
                key = tokens.contains(next, to, "UNIQUE") || tokens.contains(next, to, "PRIMARY");
            } else {
                column(tokens, next, to, unlessExists, settings).ifPresent(columns::add);
            }
        }
        return new Item(begin, end, tokens.is(from, "ADD") && numbersRows(tokens, from, to), key, columns);
    }

    private static Optional<NewColumn> column(
            StatementTokens tokens, int from, int to, boolean unlessExists, boolean settings) {
        List<KeyAttribute> keys = new ArrayList<>();
        List<SessionCall> calls = List.of();
        int begin = 0;
        int end = 0;
        for (int i = from + 1; i < to; i++) {
            if (tokens.isSymbol(i, '(')) {
                i = tokens.closing(i);
            } else if (tokens.is(i, "DEFAULT")) {
                int last = SessionCall.endOfDefault(tokens, i + 1);
                calls = SessionCall.in(tokens, i + 1, last, settings);
                begin = tokens.get(i + 1).begin();
                end = tokens.get(last - 1).end();
                i = last - 1;
            } else if (tokens.is(i, "UNIQUE") || tokens.is(i, "PRIMARY")) {
                Token last = tokens.get(tokens.is(i + 1, "KEY") ? i + 1 : i);
                keys.add(new KeyAttribute(tokens.get(i).begin(), last.end(), tokens.is(i, "PRIMARY")));
            }
        }
        return calls.isEmpty()
                ? Optional.empty()
                : Optional.of(new NewColumn(tokens.text(from, from + 1), unlessExists, begin, end, calls, keys));
    }
}
