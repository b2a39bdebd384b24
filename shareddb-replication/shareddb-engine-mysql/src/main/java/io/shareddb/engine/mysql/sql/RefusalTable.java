package io.shareddb.engine.mysql.sql;

import io.shareddb.engine.mysql.flavor.EngineAccess;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * The rules for statements that are refused on one engine flavor. Names are in upper case. Immutable.
 *
 * @param statements the refused statements, identified by their first words
 * @param variables the system variables that clients may not set
 * @param globalVariables the further variables whose global values clients may not set
 * @param tables the system tables that replication depends on and that clients may not write to
 * @param hints lower-case words, at least one of which occurs in every text that these rules refuse
 */
public record RefusalTable(
        List<Statement> statements,
        List<Variable> variables,
        List<Variable> globalVariables,
        Set<String> tables,
        List<String> hints) {

    /** Matches a statement that ends after its first word. */
    public static final String END_OF_STATEMENT = "";

    /** Matches a string or a variable after the first word. */
    public static final String STRING_OR_VARIABLE = "'";

    /**
     * The second word of {@code RESET PERSIST}. Without a variable name, that statement also removes settings that the
     * cluster needs.
     */
    static final String PERSIST = "PERSIST";

    /** Matches anything after the first word. */
    public static final String ANYTHING = "*";

    /** The first words of statements that write to tables. */
    static final Set<String> WRITE_VERBS =
            Set.of("INSERT", "UPDATE", "DELETE", "REPLACE", "TRUNCATE", "DROP", "ALTER", "RENAME", "CREATE", "LOAD");

    /** The first words of account statements, which must not affect the operator's account. */
    static final Set<String> ACCOUNT_VERBS = Set.of("CREATE", "ALTER", "DROP", "RENAME", "GRANT", "REVOKE", "SET");

    private static final List<String> NODE_USERS = EngineAccess.NODE_USERS.stream()
            .map(user -> user.toUpperCase(Locale.ROOT))
            .toList();

    /** The reason for each variable whose value may be a password or a key. */
    public static final String SECRET_REASON = "backups must not hold a password or a key; use the engine's options";

    static final String ACCOUNT_REASON = "the cluster administers its engines with that account";

    static final String SYSTEM_DATABASE_REASON = "it holds the accounts and the engine's replication position";

    static final String TABLE_REASON = "the cluster stores the engine's replication position or its own settings there";
    static final String LOCAL_FLUSH_REASON = "accounts would change on one node only; omit LOCAL";

    public RefusalTable {
        statements = List.copyOf(statements);
        variables = List.copyOf(variables);
        globalVariables = List.copyOf(globalVariables);
        tables = Set.copyOf(tables);
        hints = List.copyOf(hints);
    }

    /**
     * A rule that refuses statements by their first two words.
     *
     * @param first the first word
     * @param second the alternatives for the second word
     */
    public record Statement(String first, Set<String> second, String reason) {
        boolean matchesSecondWord(String word) {
            return second.contains(word) || second.contains(ANYTHING);
        }
    }

    /**
     * A rule that refuses assignments to a system variable.
     *
     * @param name the full name; a leading or trailing {@code *} is a wildcard
     * @param allowed the values that may still be assigned, because the cluster requires them anyway
     */
    public record Variable(String name, Set<String> allowed, String reason) {
        boolean matches(String variable) {
            if (name.startsWith("*")) {
                return variable.endsWith(name.substring(1));
            }
            return name.endsWith("*")
                    ? variable.startsWith(name.substring(0, name.length() - 1))
                    : variable.equals(name);
        }
    }

    public Optional<Variable> variable(String upperName) {
        return variables.stream()
                .filter(variable -> variable.matches(upperName))
                .findFirst();
    }

    /** Returns the rule that refuses an assignment to the global value of a variable. */
    public Optional<Variable> globalVariable(String upperName) {
        return globalVariables.stream()
                .filter(variable -> variable.matches(upperName))
                .findFirst()
                .or(() -> variable(upperName));
    }

    /** Returns whether the current token is the name of an account that belongs to the node. */
    static boolean namesNodeUser(SqlTokens tokens) {
        return NODE_USERS.stream().anyMatch(tokens::matches);
    }
}
