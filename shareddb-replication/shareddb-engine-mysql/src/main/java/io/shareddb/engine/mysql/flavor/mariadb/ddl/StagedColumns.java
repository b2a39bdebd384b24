package io.shareddb.engine.mysql.flavor.mariadb.ddl;

import io.shareddb.engine.mysql.sql.AlterTable;
import io.shareddb.engine.mysql.sql.DefaultExpression;
import io.shareddb.engine.mysql.sql.DefaultExpression.Part;
import io.shareddb.engine.mysql.sql.DefaultExpression.Source;
import io.shareddb.engine.mysql.sql.NewColumn;
import io.shareddb.engine.mysql.sql.TextTooLargeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The new columns of an {@code ALTER TABLE} whose values the leader computes in advance in invisible columns. These are
 * the columns with a non-deterministic default, and the new columns that such a default references. Immutable.
 */
final class StagedColumns {
    /**
     * Keywords that indicate that the engine would copy the table, and therefore evaluate {@code RAND()} for each row.
     */
    private static final Pattern TABLE_COPY_KEYWORDS =
            Pattern.compile("(?i)\\b(COPY|STORED|PERSISTENT|MODIFY|CHANGE|FOREIGN|CHECK|ENGINE|CONVERT)\\b");

    /**
     * An SQL template that converts the value at {@code ?} to a literal. Strings become hexadecimal, regardless of
     * their character set.
     */
    private static final String LITERAL_TEMPLATE = "CASE WHEN ? IS NULL THEN ' NULL '"
            + " WHEN CHARSET(?)=CHARSET(CONCAT(?)) THEN CONCAT(' CONVERT(X''',HEX(?),''' USING ',"
            + "CONVERT(CHARSET(?) USING ascii),') ')"
            + " WHEN ? LIKE '%:%' THEN CONCAT(' TIMESTAMP''',CONVERT(? USING ascii),''' ')"
            + " ELSE CONCAT(' ',CONVERT(? USING ascii),' ') END";

    private static final int MAX_COLUMNS = 64;
    private static final int MAX_PARTS = 2_000;

    private final AlterTable alter;
    private final String prefix;
    private final List<NewColumn> columns = new ArrayList<>();
    private final List<NewColumn> perRowColumns;

    /**
     * Selects the columns to stage.
     *
     * @param alwaysCopied whether the engine copies the table regardless of the statement
     */
    StagedColumns(AlterTable alter, String prefix, boolean alwaysCopied) {
        this.alter = alter;
        this.prefix = prefix;
        List<NewColumn> added = alter.columns();
        for (int i = added.size() - 1; i >= 0; i--) {
            NewColumn column = added.get(i);
            if (column.defaultValue().isNondeterministic()
                    || parts(Source.NAME).anyMatch(part -> column.hasName(part.name()))) {
                columns.add(0, column);
                TextTooLargeException.check(columns.size(), MAX_COLUMNS, "computed columns");
                TextTooLargeException.check(
                        columns.stream()
                                .mapToLong(
                                        staged -> staged.defaultValue().parts().size())
                                .sum(),
                        MAX_PARTS,
                        "words in defaults");
            }
        }
        boolean copiesTable = alwaysCopied
                || parts(Source.ROW).findAny().isPresent()
                || columns.stream()
                        .map(NewColumn::defaultValue)
                        .anyMatch(value -> value.has(Source.RANDOM) && value.has(Source.NAME))
                || alter.items().stream()
                        .anyMatch(
                                item -> TABLE_COPY_KEYWORDS.matcher(item.text()).find());
        perRowColumns = columns.stream()
                .filter(column -> variesByRow(column, copiesTable))
                .toList();
    }

    List<NewColumn> all() {
        return List.copyOf(columns);
    }

    /**
     * Returns the columns whose values are replicated as row changes. The values of the remaining columns are
     * replicated as literals in the DDL text.
     */
    List<NewColumn> perRowColumns() {
        return perRowColumns;
    }

    private boolean variesByRow(NewColumn column, boolean copiesTable) {
        DefaultExpression value = column.defaultValue();
        return value.has(Source.ROW)
                || value.has(Source.SEQUENCE)
                || (value.has(Source.RANDOM) && copiesTable)
                || value.parts().stream()
                        .anyMatch(part -> referencedColumn(part).isPresent());
    }

    Stream<Part> parts(Source source) {
        return columns.stream()
                .flatMap(column -> column.defaultValue().parts().stream())
                .filter(part -> part.source() == source);
    }

    /** Returns the name of the invisible column that stages {@code column}. */
    String stagingName(NewColumn column) {
        return prefix + "_" + columns.indexOf(column);
    }

    /**
     * Returns the default expression of {@code column}, with references to new columns replaced by their invisible
     * columns.
     */
    String defaultExpression(NewColumn column) {
        return column.defaultValue().parts().stream()
                .map(part -> referencedColumn(part)
                        .map(other -> " " + stagingName(other))
                        .orElse(part.text()))
                .collect(Collectors.joining("", "(", ")"));
    }

    private Optional<NewColumn> referencedColumn(Part part) {
        return columns.stream()
                .filter(column -> part.source() == Source.NAME && column.hasName(part.name()))
                .findFirst();
    }

    /**
     * Returns an SQL expression that evaluates to the text of the column's default. Values that only the leader's
     * session can compute are replaced by literals.
     */
    static String defaultWithLiterals(NewColumn column, UnaryOperator<String> literal) {
        return column.defaultValue().parts().stream()
                .map(part -> part.source() == Source.SESSION || part.source() == Source.RANDOM
                        ? LITERAL_TEMPLATE.replace("?", part.text())
                        : literal.apply(part.text()))
                .collect(Collectors.joining(",", "CONCAT('(',", ",')')"));
    }

    /**
     * Returns the clause that turns the invisible column into the client's column, at the position that {@code ADD}
     * would give it.
     */
    String revealClause(NewColumn column) {
        Optional<NewColumn> last = Optional.empty();
        for (NewColumn earlier : alter.columns().subList(0, alter.columns().indexOf(column))) {
            if (earlier.after().isEmpty()
                    || last.filter(lastColumn ->
                                    lastColumn.hasName(earlier.after().orElseThrow()))
                            .isPresent()) {
                last = Optional.of(earlier);
            }
        }
        String position = column.after().isEmpty() && last.isPresent()
                ? " AFTER " + last.get().name()
                : "";
        return "CHANGE COLUMN " + stagingName(column) + " " + column.name() + " " + column.definition() + position;
    }
}
