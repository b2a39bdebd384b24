package io.shareddb.engine.mysql.catalog;

import io.shareddb.engine.mysql.sql.Quoting;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The keys in the output of {@code SHOW CREATE TABLE}. Unlike the results of {@link Catalog}, they always match the
 * statement, even if the table has changed since the statement was read.
 *
 * @param sql the statement as the engine shows it: one definition per line, and every name in backticks
 */
public record TableDefinition(String database, String table, String sql) {

    private static final String NAME = "(?:`[^`]*+`)++";
    private static final Pattern QUOTED_NAME = Pattern.compile(NAME);
    private static final Pattern PRIMARY_KEY =
            Pattern.compile(",\n  PRIMARY KEY \\(((?:" + NAME + "(?: DESC)?,?)++)\\)");

    private static final String COLUMNS = "\\(((?:" + NAME + ",? ?)++)\\)";

    /** Captures the whole clause, the name, the columns, the parent's database, table and columns, and the actions. */
    private static final Pattern FOREIGN_KEY = Pattern.compile(",\n  (CONSTRAINT (" + NAME + ") FOREIGN KEY " + COLUMNS
            + " REFERENCES (?:(" + NAME + ")\\.)?(" + NAME + ") " + COLUMNS + "([^,\n]*+))" + Quoting.OR_QUOTED);

    private static final Pattern ACTION = Pattern.compile(" ON (DELETE|UPDATE) (SET \\w+|NO ACTION|\\w+)");

    /**
     * Returns the columns of the primary key. The list is empty if the table has no primary key, or if a key part is
     * not a whole column.
     */
    public List<String> primaryKey() {
        Matcher key = PRIMARY_KEY.matcher(sql);
        return key.find() ? splitColumns(key.group(1)) : List.of();
    }

    /** Returns the expression of a stored generated column, or the name itself for any other column. */
    public String storedExpression(String quotedColumn) {
        String text = "(?:(?! GENERATED ALWAYS | STORED)[^`'\n]" + Quoting.OR_QUOTED + ")*+";
        String line = "\n  " + Pattern.quote(quotedColumn) + " " + text + " GENERATED ALWAYS AS (" + text + ") STORED";
        return Pattern.compile(line + Quoting.OR_QUOTED)
                .matcher(sql)
                .results()
                .flatMap(found -> Stream.ofNullable(found.group(1)))
                .findFirst()
                .orElse(quotedColumn);
    }

    public List<ForeignKey> foreignKeys() {
        return findForeignKeys().map(this::toForeignKey).toList();
    }

    /** Returns the exact text of each foreign key, for use in {@code ALTER TABLE ... ADD}. */
    public List<String> foreignKeyClauses() {
        return findForeignKeys().map(key -> key.group(1)).toList();
    }

    /** Returns the statement that creates the table without its foreign keys. */
    public String sqlWithoutForeignKeys() {
        return FOREIGN_KEY.matcher(sql).replaceAll(key -> key.group(1) == null ? "$0" : "");
    }

    private Stream<MatchResult> findForeignKeys() {
        return FOREIGN_KEY.matcher(sql).results().filter(key -> key.group(1) != null);
    }

    private ForeignKey toForeignKey(MatchResult key) {
        return new ForeignKey(
                database,
                table,
                Quoting.unquote(key.group(2)),
                splitColumns(key.group(3)),
                key.group(4) == null ? database : Quoting.unquote(key.group(4)),
                Quoting.unquote(key.group(5)),
                splitColumns(key.group(6)),
                action(key.group(7), "DELETE"),
                action(key.group(7), "UPDATE"));
    }

    /**
     * Returns the referential action for {@code event}. Engines omit their default action, which is equivalent to
     * {@code RESTRICT}.
     */
    private static String action(String actions, String event) {
        return ACTION.matcher(actions)
                .results()
                .filter(action -> action.group(1).equals(event))
                .map(action -> action.group(2))
                .findFirst()
                .orElse("RESTRICT");
    }

    private static List<String> splitColumns(String columns) {
        return QUOTED_NAME
                .matcher(columns)
                .results()
                .map(name -> Quoting.unquote(name.group()))
                .toList();
    }
}
