package io.shareddb.engine.mysql.sql;

import io.shareddb.engine.mysql.sql.DdlParser.DdlStatement;
import java.util.HashSet;
import java.util.Set;
import java.util.function.ObjIntConsumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Rewrites DDL so that permanent tables use InnoDB instead of {@code ENGINE=MEMORY}. Stateless.
 *
 * <p>An engine empties a MEMORY table when it restarts, and a file snapshot contains none of its rows. The next row
 * change would then stop that engine's applier.
 */
public final class MemoryTables {
    private static final Pattern HINT = Pattern.compile("(?i)MEMORY|HEAP");
    private static final Set<String> MEMORY_ENGINE_NAMES = Set.of("MEMORY", "HEAP");
    private static final Set<String> BEFORE_COLUMN = Set.of("CHANGE", "COLUMN", "EXISTS");
    private static final Pattern TABLE_DDL = Pattern.compile("(?i)(CREATE|ALTER)( (OR|REPLACE|ONLINE|IGNORE))* TABLE ");

    private MemoryTables() {}

    /**
     * Applies {@link #withInnoDb} to a text that is too long to copy.
     *
     * @param editor receives each changed character with its index
     * @return false if a statement would become longer; the text may be partly changed then
     */
    public static boolean rewriteInPlace(CharSequence sql, boolean backslashEscapes, ObjIntConsumer<Character> editor) {
        if (!DdlParser.mayContainDdl(sql)) {
            return true;
        }
        SqlTokens tokens = new SqlTokens(sql, backslashEscapes);
        while (tokens.advance() != SqlTokens.Kind.END) {
            int begin = tokens.begin();
            if ((tokens.is("CREATE") || tokens.is("ALTER")) && definitionNamesMemory(tokens)) {
                CharSequence definition = sql.subSequence(begin, tokens.mark());
                TextTooLargeException.check(definition);
                String rewritten = withInnoDb(definition.toString(), backslashEscapes);
                if (rewritten.length() != definition.length()) {
                    return false;
                }
                IntStream.range(0, rewritten.length())
                        .filter(i -> rewritten.charAt(i) != definition.charAt(i))
                        .forEach(i -> editor.accept(rewritten.charAt(i), begin + i));
            }
        }
        return true;
    }

    /** Moves to the end of a definition, and returns whether it may have {@code ENGINE=MEMORY}. */
    private static boolean definitionNamesMemory(SqlTokens tokens) {
        boolean found = false;
        boolean afterOption = false;
        while (tokens.advance() != SqlTokens.Kind.END && !tokens.is("SELECT") && !tokens.isSymbol(';')) {
            found |= afterOption && MEMORY_ENGINE_NAMES.contains(tokens.upperText());
            afterOption = tokens.is("ENGINE") || (afterOption && tokens.isSymbol('='));
        }
        return found;
    }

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
        for (DdlStatement ddl : DdlParser.parse(sql, backslashEscapes)) {
            while (tokens.get(head).begin() < ddl.head()) {
                head++;
            }
            Set<Integer> values = TABLE_DDL.matcher(ddl.code()).lookingAt() ? findOptionValues(tokens, head) : Set.of();
            if (values.stream()
                    .anyMatch(index ->
                            MEMORY_ENGINE_NAMES.contains(tokens.get(index).upper()))) {
                for (int i = head; !tokens.isEnd(i); i++) {
                    // MariaDB's InnoDB cannot look rows up by a unique hash key.
                    boolean hash = isUsingHash(tokens, i) || isUsingHash(tokens, i - 1);
                    if (hash || values.contains(i)) {
                        out.append(sql, copied, tokens.get(i).begin())
                                .append(hash ? " ".repeat(tokens.get(i).text().length()) : innoDbValue(tokens, i));
                        copied = tokens.get(i).end();
                    }
                }
            }
        }
        return out.append(sql, copied, sql.length()).toString();
    }

    private static boolean isUsingHash(StatementTokens tokens, int index) {
        return tokens.is(index, "USING") && tokens.is(index + 1, "HASH");
    }

    private static String innoDbValue(StatementTokens tokens, int index) {
        if (tokens.is(index, "ROW_FORMAT")) {
            return "ENGINE   "; // A repeated ENGINE=InnoDB replaces the option, and keeps the length of the text.
        }
        return tokens.get(index).kind() == SqlTokens.Kind.WORD ? "InnoDB" : "`InnoDB`";
    }

    /**
     * Returns the indexes of the tokens that specify MEMORY as the engine of the table or of a partition, or that
     * specify the row format {@code FIXED}, which InnoDB rejects.
     */
    private static Set<Integer> findOptionValues(StatementTokens tokens, int head) {
        Set<Integer> found = new HashSet<>();
        int index = head;
        while (!tokens.isEnd(index) && !tokens.is(index, "SELECT")) {
            int value = tokens.isSymbol(index + 1, '=') ? index + 2 : index + 1;
            boolean isMemoryEngine = tokens.is(index, "ENGINE")
                    && MEMORY_ENGINE_NAMES.contains(tokens.get(value).upper())
                    && (value > index + 1
                            || !BEFORE_COLUMN.contains(tokens.get(index - 1).upper()));
            if (isMemoryEngine) {
                found.add(value);
            } else if (tokens.is(index, "ROW_FORMAT") && tokens.is(value, "FIXED")) {
                found.addAll(Set.of(index, value));
            }
            boolean skipParentheses = tokens.isSymbol(index, '(')
                    && !tokens.is(index + 1, "PARTITION")
                    && !tokens.is(index + 1, "SUBPARTITION");
            index = skipParentheses ? tokens.closingParenthesis(index) + 1 : index + 1;
        }
        return found;
    }
}
