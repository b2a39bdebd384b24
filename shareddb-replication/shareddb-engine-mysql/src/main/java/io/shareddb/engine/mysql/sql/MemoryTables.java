package io.shareddb.engine.mysql.sql;

import io.shareddb.engine.mysql.sql.DefinitionText.Definition;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Rewrites DDL so that permanent tables use InnoDB instead of {@code ENGINE=MEMORY}. Stateless.
 *
 * <p>An engine empties a MEMORY table when it restarts, and a file snapshot contains none of its rows. The next row
 * change would then stop that engine's applier.
 */
public final class MemoryTables {
    private static final Pattern HINT = Pattern.compile("(?i)MEMORY|HEAP");
    private static final Set<String> NAMES = Set.of("MEMORY", "HEAP");
    private static final Set<String> BEFORE_COLUMN = Set.of("CHANGE", "COLUMN", "EXISTS");
    private static final Pattern OF_TABLE = Pattern.compile("(?i)(CREATE|ALTER)( (OR|REPLACE|ONLINE|IGNORE))* TABLE ");

    private MemoryTables() {}

    /**
     * Replaces MEMORY with InnoDB in {@code sql}, including in routine bodies. {@code CREATE TEMPORARY TABLE} is left
     * unchanged, because a temporary table exists only on the leader.
     */
    public static String withInnoDb(String sql, boolean backslashEscapes) {
        if (!HINT.matcher(sql).find()) {
            return sql;
        }
        StatementTokens tokens = new StatementTokens(sql, backslashEscapes);
        StringBuilder out = new StringBuilder(sql.length());
        int copied = 0;
        int head = 0;
        for (Definition definition : DefinitionText.of(sql, backslashEscapes)) {
            while (tokens.get(head).begin() < definition.head()) {
                head++;
            }
            List<Integer> values = OF_TABLE.matcher(definition.code()).lookingAt() ? values(tokens, head) : List.of();
            if (values.stream().anyMatch(at -> NAMES.contains(tokens.get(at).upper()))) {
                for (int at : values) {
                    out.append(sql, copied, tokens.get(at).begin())
                            .append(tokens.is(at, "FIXED") ? "DYNAMIC" : "`InnoDB`");
                    copied = tokens.get(at).end();
                }
            }
        }
        return out.append(sql, copied, sql.length()).toString();
    }

    /**
     * Returns the indexes of the tokens that specify MEMORY as the engine of the table or of a partition, or that
     * specify the row format {@code FIXED}, which InnoDB rejects.
     */
    private static List<Integer> values(StatementTokens tokens, int head) {
        List<Integer> found = new ArrayList<>();
        int at = head;
        while (!tokens.isEnd(at) && !tokens.is(at, "SELECT")) {
            int value = tokens.isSymbol(at + 1, '=') ? at + 2 : at + 1;
            boolean engine = tokens.is(at, "ENGINE")
                    && NAMES.contains(tokens.get(value).upper())
                    && (value > at + 1
                            || !BEFORE_COLUMN.contains(tokens.get(at - 1).upper()));
            if (engine || (tokens.is(at, "ROW_FORMAT") && tokens.is(value, "FIXED"))) {
                found.add(value);
            }
            boolean holdsNoOptions =
                    tokens.isSymbol(at, '(') && !tokens.is(at + 1, "PARTITION") && !tokens.is(at + 1, "SUBPARTITION");
            at = holdsNoOptions ? tokens.closing(at) + 1 : at + 1;
        }
        return found;
    }
}
