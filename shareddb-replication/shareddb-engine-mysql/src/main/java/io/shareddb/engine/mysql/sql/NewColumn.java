package io.shareddb.engine.mysql.sql;

import java.util.Optional;
import java.util.Set;

/**
 * A column that an {@code ALTER TABLE} adds. Immutable.
 *
 * @param name the column name as written
 * @param unquotedName the column name without quotes
 * @param ifNotExists whether the statement has {@code IF NOT EXISTS}
 * @param definition all text after the name
 * @param type the data type at the start of {@code definition}, including the character set
 * @param after the unquoted column name in the {@code AFTER} clause, or the empty string for {@code FIRST}; absent if
 *     the column is added last
 */
public record NewColumn(
        String name,
        String unquotedName,
        boolean ifNotExists,
        String definition,
        String type,
        boolean notNull,
        DefaultExpression defaultValue,
        Optional<String> after) {
    private static final Set<String> ATTRIBUTES =
            Set.of(("NOT NULL DEFAULT ON UNIQUE PRIMARY KEY COMMENT INVISIBLE CHECK"
                            + " CONSTRAINT REFERENCES WITH WITHOUT COLLATE AS GENERATED AUTO_INCREMENT FIRST AFTER")
                    .split(" "));

    /**
     * Returns whether this column is named {@code other}, an unquoted name such as {@link DefaultExpression.Part#name}.
     */
    public boolean hasName(String other) {
        return unquotedName.equalsIgnoreCase(other);
    }

    NewColumn withDefault(DefaultExpression other) {
        return new NewColumn(name, unquotedName, ifNotExists, definition, type, notNull, other, after);
    }

    static NewColumn parse(StatementTokens tokens, int from, int to, boolean ifNotExists, boolean settingsMayDiffer) {
        int notIndex = tokens.find(from + 1, to, Set.of("NOT"));
        return new NewColumn(
                tokens.text(from, from + 1),
                tokens.get(from).text(),
                ifNotExists,
                tokens.withoutComments(from + 1, to),
                tokens.withoutComments(from + 1, tokens.find(from + 1, to, ATTRIBUTES)),
                notIndex < to && !tokens.is(notIndex - 1, "IS") && tokens.is(notIndex + 1, "NULL"),
                parseDefault(tokens, from + 1, to, settingsMayDiffer),
                tokens.is(to - 2, "AFTER") && to - 2 > from
                        ? Optional.of(tokens.get(to - 1).text())
                        : Optional.of("").filter(first -> tokens.is(to - 1, "FIRST")));
    }

    static DefaultExpression parseDefault(StatementTokens tokens, int from, int to, boolean settingsMayDiffer) {
        int begin = tokens.find(from, to, Set.of("DEFAULT")) + 1;
        if (begin >= to) {
            return DefaultExpression.NULL;
        }
        int next = tokens.find(begin + 1, to, Set.of("DEFAULT"));
        // The last DEFAULT clause wins.
        while (next + 1 < to && !tokens.is(next - 1, "SERIAL") && !tokens.is(next - 1, "COLLATE")) {
            begin = next + 1;
            next = tokens.find(begin + 1, to, Set.of("DEFAULT"));
        }
        int last = tokens.isSymbol(begin, '(') ? tokens.closingParenthesis(begin) : begin;
        for (int index = begin; tokens.is(begin, "CASE") && index < to; index++) {
            last = tokens.is(index, "END") ? index : last;
        }
        return DefaultExpression.parse(tokens, begin, tokens.find(last + 1, to, ATTRIBUTES), settingsMayDiffer);
    }
}
