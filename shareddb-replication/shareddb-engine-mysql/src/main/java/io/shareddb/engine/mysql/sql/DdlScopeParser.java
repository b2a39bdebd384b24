package io.shareddb.engine.mysql.sql;

import io.shareddb.engine.check.DdlScope;
import io.shareddb.engine.check.DdlScope.Kind;
import io.shareddb.engine.check.NameKey;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** Determines the {@link DdlScope} of a logged statement. Stateless. */
public final class DdlScopeParser {
    private static final Set<String> OBJECT_TYPES = Set.of(
            "TABLE",
            "TABLES",
            "INDEX",
            "DATABASE",
            "SCHEMA",
            "USER",
            "ROLE",
            "VIEW",
            "TRIGGER",
            "PROCEDURE",
            "FUNCTION",
            "EVENT",
            "PACKAGE");
    private static final Set<String> VERBS = Set.of("CREATE", "ALTER", "RENAME", "OPTIMIZE");
    private static final Set<String> BEFORE_TABLE = Set.of("TABLE", "TABLES", "EXISTS", "RENAME", "TO", "AS");

    private DdlScopeParser() {}

    /** Returns the scope of {@code sql}, which ran with {@code database} as its default database. */
    public static DdlScope parse(String database, String sql) {
        StatementTokens tokens = new StatementTokens(sql, true).unlimited();
        int index = tokens.is(1, "STATEMENT") ? find(tokens, 0, Set.of("FOR")) + 1 : 0;
        String verb = tokens.get(index).upper();
        if (!VERBS.contains(verb)) {
            return new DdlScope(
                    verb.equals("GRANT") || verb.equals("REVOKE") ? Kind.ACCOUNTS : Kind.NOTHING, List.of());
        }
        int object = find(tokens, index, OBJECT_TYPES);
        return switch (tokens.get(object).upper()) {
            case "USER", "ROLE" -> new DdlScope(Kind.ACCOUNTS, List.of());
            case "DATABASE", "SCHEMA" -> new DdlScope(Kind.DATABASES, List.of());
            case "INDEX" ->
                new DdlScope(
                        tokens.contains(object, tokens.size(), "COPY") ? Kind.ROWS : Kind.TABLES,
                        List.of(tableKey(tokens, find(tokens, object, Set.of("ON")) + 1, database)));
            case "TABLE", "TABLES" -> ofTables(tokens, verb, object, database);
            default -> new DdlScope(Kind.NOTHING, List.of());
        };
    }

    private static DdlScope ofTables(StatementTokens tokens, String verb, int from, String database) {
        boolean renames = verb.equals("RENAME");
        boolean optimizes = verb.equals("OPTIMIZE"); // It builds full-text indexes anew.
        boolean hasList = renames || optimizes;
        List<String> tables = IntStream.range(from, tokens.size())
                .filter(index -> isOneOf(tokens, index, BEFORE_TABLE) || (hasList && tokens.isSymbol(index, ',')))
                .mapToObj(index -> tableKey(tokens, index + 1, database))
                .toList();
        if (renames) {
            return new DdlScope(Kind.NAMES, tables);
        }
        int change = from + (tokens.isSymbol(from + 2, '.') ? 4 : 2);
        return new DdlScope(
                verb.equals("CREATE") || optimizes || computesNoValues(tokens, change) ? Kind.TABLES : Kind.ROWS,
                tables);
    }

    /**
     * Returns whether the change only toggles keys, or adds, drops or truncates a partition. Such a change computes no
     * values, and dumps and nightly jobs apply it to large tables.
     */
    private static boolean computesNoValues(StatementTokens tokens, int change) {
        return (tokens.is(change + 1, "KEYS") && tokens.isEnd(change + 2))
                || (tokens.is(change + 1, "PARTITION") && isOneOf(tokens, change, Set.of("ADD", "DROP", "TRUNCATE")));
    }

    private static String tableKey(StatementTokens tokens, int index, String database) {
        return tokens.isSymbol(index + 1, '.')
                ? NameKey.of(tokens.get(index).text(), tokens.get(index + 2).text())
                : NameKey.of(database, tokens.get(index).text());
    }

    private static int find(StatementTokens tokens, int from, Set<String> keywords) {
        return IntStream.range(from, tokens.size())
                .filter(index -> isOneOf(tokens, index, keywords))
                .findFirst()
                .orElse(tokens.size());
    }

    private static boolean isOneOf(StatementTokens tokens, int index, Set<String> keywords) {
        return tokens.get(index).kind() == SqlTokens.Kind.WORD
                && keywords.contains(tokens.get(index).upper());
    }
}
