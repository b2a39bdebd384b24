package io.shareddb.engine.mysql.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A parsed {@code ALTER TABLE}, with the parts whose result could differ between engines: the values of new columns and
 * the order of rows. Immutable.
 *
 * @param table the table name as written, including the database if the statement names one
 * @param database the unquoted database name; empty for the session's default database
 * @param name the unquoted table name
 * @param ignores whether the statement has {@code IGNORE}, which keeps only the first of duplicate rows
 * @param waiting the {@code WAIT n} or {@code NOWAIT} clause; empty if there is none
 * @param items the comma-separated changes; each column of {@code ADD (…)} is a separate item
 * @param partitioning the partitioning clause after the items; empty if there is none
 */
public record AlterTable(
        String table,
        String database,
        String name,
        boolean ignores,
        String waiting,
        List<Item> items,
        String partitioning) {
    private static final Pattern NO_COLUMN = Pattern.compile("(?i)(INDEX|KEY|CONSTRAINT|PRIMARY|UNIQUE|FULLTEXT|SPATIAL"
            + "|FOREIGN|CHECK|PARTITION|VECTOR (INDEX|KEY|[(])|PERIOD (FOR|IF)|SYSTEM VERSIONING)( .*)?");

    /** A table has at most 8,192 partitions, and fewer columns. */
    private static final int MAX_ITEMS = 8_200;

    public AlterTable {
        items = List.copyOf(items);
    }

    /**
     * One change in the statement.
     *
     * @param text the text of the change, without comments
     * @param numbered the column that the change makes {@code AUTO_INCREMENT}, as written; empty if there is none
     * @param column the column that the change adds, if any
     */
    public record Item(String text, String numbered, Optional<NewColumn> column) {
        public boolean numbers() {
            return !numbered.isEmpty();
        }
    }

    public List<NewColumn> columns() {
        return items.stream().flatMap(item -> item.column().stream()).toList();
    }

    /** Returns whether the statement adds an {@code AUTO_INCREMENT} column. */
    public boolean addsNumbers() {
        return items.stream().anyMatch(item -> item.numbers() && item.column().isPresent());
    }

    /** Returns whether the result may depend on the order in which the engine reads the rows. */
    public boolean dependsOnOrder() {
        return ignores || items.stream().anyMatch(Item::numbers);
    }

    /**
     * Returns whether engines that execute the statement text could produce different results.
     *
     * @param ordered whether all engines read the rows in the same order and start numbering at the same value
     */
    public boolean leavesOpen(boolean ordered) {
        return !items.isEmpty()
                && ((dependsOnOrder() && !ordered)
                        || columns().stream().anyMatch(column -> column.value().isOpen()));
    }

    /** Parses the statement that begins at token {@code at}, or returns empty if it is not an {@code ALTER TABLE}. */
    static Optional<AlterTable> parse(StatementTokens tokens, int at, boolean settings) {
        int keyword = skip(tokens, at + 1, "ONLINE", "IGNORE");
        if (!tokens.is(keyword, "TABLE")) {
            return Optional.empty();
        }
        int name = skip(tokens, keyword + 1, "IF", "EXISTS");
        name += tokens.isSymbol(name, '.') ? 1 : 0;
        int nameEnd = tokens.isSymbol(name + 1, '.') ? name + 3 : name + 1;
        int first = nameEnd + (tokens.is(nameEnd, "WAIT") ? 2 : tokens.is(nameEnd, "NOWAIT") ? 1 : 0);
        int end = tokens.endOfStatement(at);
        int partitioning = IntStream.range(first, end)
                .filter(i -> (tokens.is(i, "PARTITION") && tokens.is(i + 1, "BY"))
                        || (tokens.is(i, "REMOVE") && tokens.is(i + 1, "PARTITIONING")))
                .findFirst()
                .orElse(end);
        List<Item> items = new ArrayList<>();
        for (int next = first; next < partitioning; next = tokens.endOfItem(next) + 1) {
            readItem(tokens, next, Math.min(tokens.endOfItem(next), partitioning), settings, items);
            TextTooLargeException.check(items.size(), MAX_ITEMS, "changes in one statement");
        }
        return Optional.of(new AlterTable(
                tokens.withoutComments(name, nameEnd),
                nameEnd == name + 3 ? tokens.get(name).text() : "",
                tokens.get(nameEnd - 1).text(),
                tokens.contains(at, keyword, "IGNORE"),
                tokens.withoutComments(nameEnd, first),
                items,
                tokens.withoutComments(partitioning, end)));
    }

    private static void readItem(StatementTokens tokens, int from, int to, boolean settings, List<Item> items) {
        int name = skip(tokens, from + 1, "COLUMN", "IF", "NOT", "EXISTS");
        boolean conditional = tokens.contains(from, name, "IF");
        if (tokens.is(from, "ADD") && tokens.isSymbol(name, '(')) {
            for (int next = name + 1; next < to; next = tokens.endOfItem(next) + 1) {
                items.add(added(tokens, next, Math.min(tokens.endOfItem(next), to), conditional, settings));
                TextTooLargeException.check(items.size(), MAX_ITEMS, "changes in one statement");
            }
        } else if (tokens.is(from, "ADD")) {
            items.add(added(tokens, name, to, conditional, settings));
        } else {
            boolean redefines = tokens.is(from, "MODIFY") || tokens.is(from, "CHANGE");
            boolean renames = tokens.is(from, "CHANGE") // A rename can only affect a column that already exists.
                    && !tokens.get(name).upper().equals(tokens.get(name + 1).upper());
            if ((redefines && !renames) || tokens.is(from, "ALTER")) {
                DefaultExpression value = NewColumn.defaultIn(tokens, name, to, settings);
                String column = tokens.get(name).text();
                items.replaceAll(item -> withDefault(item, column, value));
            }
            boolean numbers = redefines && numbers(tokens, name + (tokens.is(from, "CHANGE") ? 2 : 1), to);
            items.add(new Item(
                    tokens.withoutComments(from, to), numbers ? tokens.text(name, name + 1) : "", Optional.empty()));
        }
    }

    /**
     * Returns {@code item} with the given default if it adds the column {@code name}. A later item of the same
     * statement may set the default of a new column.
     */
    private static Item withDefault(Item item, String name, DefaultExpression value) {
        return item.column()
                .filter(column -> column.isCalled(name))
                .map(column -> new Item(item.text(), item.numbered(), Optional.of(column.withDefault(value))))
                .orElse(item);
    }

    private static Item added(StatementTokens tokens, int from, int to, boolean conditional, boolean settings) {
        String text = tokens.withoutComments(from, to);
        if (NO_COLUMN.matcher(tokens.code(from, from + 2)).matches()) {
            return new Item("ADD " + text, "", Optional.empty());
        }
        return new Item(
                "ADD COLUMN " + (conditional ? "IF NOT EXISTS " : "") + text,
                numbers(tokens, from + 1, to) ? tokens.text(from, from + 1) : "",
                Optional.of(NewColumn.parse(tokens, from, to, conditional, settings)));
    }

    /**
     * Returns whether a column definition has {@code AUTO_INCREMENT}, which the type {@code SERIAL} and the attribute
     * {@code SERIAL DEFAULT VALUE} also imply.
     */
    private static boolean numbers(StatementTokens tokens, int type, int to) {
        int found = tokens.find(type, to, Set.of("AUTO_INCREMENT", "SERIAL"));
        return found < to && !tokens.is(found - 1, "AFTER");
    }

    private static int skip(StatementTokens tokens, int from, String... keywords) {
        int at = from;
        while (List.of(keywords).contains(tokens.get(at).upper())
                && tokens.get(at).kind() == SqlTokens.Kind.WORD) {
            at++;
        }
        return at;
    }
}
