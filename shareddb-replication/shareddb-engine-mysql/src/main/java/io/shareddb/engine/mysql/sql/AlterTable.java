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
 * @param hasIgnore whether the statement has {@code IGNORE}, which keeps only the first of duplicate rows
 * @param waitClause the {@code WAIT n} or {@code NOWAIT} clause; empty if there is none
 * @param items the comma-separated changes; each column of {@code ADD (…)} is a separate item
 * @param partitioning the partitioning clause after the items; empty if there is none
 */
public record AlterTable(
        String table,
        String database,
        String name,
        boolean hasIgnore,
        String waitClause,
        List<Item> items,
        String partitioning) {
    /** The comment in a logged statement whose rows the proxy has given the same order on all engines. */
    public static final String SAME_ORDER = "/* shareddb: same order */";

    private static final Pattern NON_COLUMN_ITEM =
            Pattern.compile("(?i)(INDEX|KEY|CONSTRAINT|PRIMARY|UNIQUE|FULLTEXT|SPATIAL"
                    + "|FOREIGN|CHECK|PARTITION|VECTOR (INDEX|KEY|[(])|PERIOD (FOR|IF)|SYSTEM VERSIONING)( .*)?");

    /** Large enough for any valid statement, because a table has at most 8,192 partitions and even fewer columns. */
    private static final int MAX_ITEMS = 8_200;

    public AlterTable {
        items = List.copyOf(items);
    }

    /**
     * One change in the statement.
     *
     * @param text the text of the change, without comments
     * @param autoIncrementColumn the column that the change makes {@code AUTO_INCREMENT}, as written; empty if there is
     *     none
     * @param column the column that the change adds, if any
     */
    public record Item(String text, String autoIncrementColumn, Optional<NewColumn> column) {
        public boolean setsAutoIncrement() {
            return !autoIncrementColumn.isEmpty();
        }
    }

    public List<NewColumn> columns() {
        return items.stream().flatMap(item -> item.column().stream()).toList();
    }

    /** Returns whether the statement adds an {@code AUTO_INCREMENT} column. */
    public boolean addsAutoIncrement() {
        return items.stream()
                .anyMatch(item -> item.setsAutoIncrement() && item.column().isPresent());
    }

    /** Returns whether the result may depend on the order in which the engine reads the rows. */
    public boolean dependsOnRowOrder() {
        return hasIgnore || items.stream().anyMatch(Item::setsAutoIncrement);
    }

    /**
     * Returns whether engines that execute the statement text could produce different results.
     *
     * @param sameRowOrder whether all engines read the rows in the same order and start numbering at the same value
     */
    public boolean isNondeterministic(boolean sameRowOrder) {
        return !items.isEmpty()
                && ((dependsOnRowOrder() && !sameRowOrder)
                        || columns().stream()
                                .anyMatch(column -> column.defaultValue().isNondeterministic()));
    }

    /**
     * Parses the statement that begins at token {@code index}, or returns empty if it is not an {@code ALTER TABLE}.
     */
    static Optional<AlterTable> parse(StatementTokens tokens, int index, boolean settingsMayDiffer) {
        int keyword = skipKeywords(tokens, index + 1, "ONLINE", "IGNORE");
        if (!tokens.is(keyword, "TABLE")) {
            return Optional.empty();
        }
        int name = skipKeywords(tokens, keyword + 1, "IF", "EXISTS");
        name += tokens.isSymbol(name, '.') ? 1 : 0;
        int nameEnd = tokens.isSymbol(name + 1, '.') ? name + 3 : name + 1;
        int first = nameEnd + (tokens.is(nameEnd, "WAIT") ? 2 : tokens.is(nameEnd, "NOWAIT") ? 1 : 0);
        int end = tokens.endOfStatement(index);
        int partitioning = IntStream.range(first, end)
                .filter(i -> (tokens.is(i, "PARTITION") && tokens.is(i + 1, "BY"))
                        || (tokens.is(i, "REMOVE") && tokens.is(i + 1, "PARTITIONING")))
                .findFirst()
                .orElse(end);
        List<Item> items = new ArrayList<>();
        for (int next = first; next < partitioning; next = tokens.endOfItem(next) + 1) {
            readItem(tokens, next, Math.min(tokens.endOfItem(next), partitioning), settingsMayDiffer, items);
            TextTooLargeException.check(items.size(), MAX_ITEMS, "changes in one statement");
        }
        return Optional.of(new AlterTable(
                tokens.withoutComments(name, nameEnd),
                nameEnd == name + 3 ? tokens.get(name).text() : "",
                tokens.get(nameEnd - 1).text(),
                tokens.contains(index, keyword, "IGNORE"),
                tokens.withoutComments(nameEnd, first),
                items,
                tokens.withoutComments(partitioning, end)));
    }

    private static void readItem(
            StatementTokens tokens, int from, int to, boolean settingsMayDiffer, List<Item> items) {
        int name = skipKeywords(tokens, from + 1, "COLUMN", "IF", "NOT", "EXISTS");
        boolean conditional = tokens.contains(from, name, "IF");
        if (tokens.is(from, "ADD") && tokens.isSymbol(name, '(')) {
            for (int next = name + 1; next < to; next = tokens.endOfItem(next) + 1) {
                items.add(parseAddition(
                        tokens, next, Math.min(tokens.endOfItem(next), to), conditional, settingsMayDiffer));
                TextTooLargeException.check(items.size(), MAX_ITEMS, "changes in one statement");
            }
        } else if (tokens.is(from, "ADD")) {
            items.add(parseAddition(tokens, name, to, conditional, settingsMayDiffer));
        } else {
            boolean redefines = tokens.is(from, "MODIFY") || tokens.is(from, "CHANGE");
            boolean renames = tokens.is(from, "CHANGE") // A rename can only affect a column that already exists.
                    && !tokens.get(name).upper().equals(tokens.get(name + 1).upper());
            if ((redefines && !renames) || tokens.is(from, "ALTER")) {
                DefaultExpression value = NewColumn.parseDefault(tokens, name, to, settingsMayDiffer);
                String column = tokens.get(name).text();
                items.replaceAll(item -> withDefault(item, column, value));
            }
            boolean autoIncrement =
                    redefines && hasAutoIncrement(tokens, name + (tokens.is(from, "CHANGE") ? 2 : 1), to);
            items.add(new Item(
                    tokens.withoutComments(from, to),
                    autoIncrement ? tokens.text(name, name + 1) : "",
                    Optional.empty()));
        }
    }

    /**
     * Returns {@code item} with the given default if it adds the column {@code name}. A later item of the same
     * statement may set the default of a new column.
     */
    private static Item withDefault(Item item, String name, DefaultExpression value) {
        return item.column()
                .filter(column -> column.hasName(name))
                .map(column ->
                        new Item(item.text(), item.autoIncrementColumn(), Optional.of(column.withDefault(value))))
                .orElse(item);
    }

    private static Item parseAddition(
            StatementTokens tokens, int from, int to, boolean conditional, boolean settingsMayDiffer) {
        String text = tokens.withoutComments(from, to);
        if (NON_COLUMN_ITEM.matcher(tokens.normalizedText(from, from + 2)).matches()) {
            return new Item("ADD " + text, "", Optional.empty());
        }
        return new Item(
                "ADD COLUMN " + (conditional ? "IF NOT EXISTS " : "") + text,
                hasAutoIncrement(tokens, from + 1, to) ? tokens.text(from, from + 1) : "",
                Optional.of(NewColumn.parse(tokens, from, to, conditional, settingsMayDiffer)));
    }

    /**
     * Returns whether a column definition has {@code AUTO_INCREMENT}, which the type {@code SERIAL} and the attribute
     * {@code SERIAL DEFAULT VALUE} also imply.
     */
    private static boolean hasAutoIncrement(StatementTokens tokens, int type, int to) {
        int found = tokens.find(type, to, Set.of("AUTO_INCREMENT", "SERIAL"));
        return found < to && !tokens.is(found - 1, "AFTER");
    }

    private static int skipKeywords(StatementTokens tokens, int from, String... keywords) {
        int index = from;
        while (List.of(keywords).contains(tokens.get(index).upper())
                && tokens.get(index).kind() == SqlTokens.Kind.WORD) {
            index++;
        }
        return index;
    }
}
