package io.shareddb.engine.mysql.sql;

import io.shareddb.engine.mysql.sql.SqlTokens.Kind;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Allows a full server dump to be loaded even though it contains state that the cluster manages, such as the
 * replication position and the operator's account. Stateless.
 *
 * <p>{@link RuleBasedStatementPolicy} refuses statements on that state. If such a statement has the form that
 * {@code mariadb-dump} or {@code mysqldump} writes, this class replaces it with a statement that only raises a warning.
 * It does the same with the tuning that load scripts put around a dump.
 */
final class DumpStatements {
    private static final String SYSTEM_DATABASE = "MYSQL";
    private static final int MAX_MESSAGE_CHARS = 128; // MySQL's limit for the message of SIGNAL.
    private static final int MAX_EXCERPT_CHARS = 60;

    /** Keywords that introduce a body, which may contain semicolons. */
    private static final Set<String> PROGRAM_KEYWORDS =
            Set.of("PROCEDURE", "FUNCTION", "TRIGGER", "EVENT", "PACKAGE", "BEGIN");

    private static final Set<String> BEFORE_TABLE =
            Set.of("TABLE", "TABLES", "INTO", "IF", "NOT", "EXISTS", "IGNORE", "LOW_PRIORITY", "DELAYED");

    /** The {@code SET} statements to skip, exactly as the dump programs write them. */
    private static final Set<String> SETTINGS = Set.of(
            "SET @@SESSION.SQL_LOG_BIN= 0",
            "SET @@SESSION.SQL_LOG_BIN = @MYSQLDUMP_TEMP_LOG_BIN",
            "SET @@GLOBAL.GTID_PURGED=");

    /** Matches assignments that only ask for speed, safety or a writable server, which the cluster provides itself. */
    private static final Pattern NEEDLESS_SETTING = Pattern.compile("(?i)\\s*SET\\s+(@@)?((GLOBAL|SESSION)[\\s.]+)?"
            + "((sync_binlog|innodb_flush_log_at_trx_commit|binlog_cache_size|max_binlog_size)\\s*=\\s*\\w+"
            + "|(super_)?read_only\\s*=\\s*'?(0|OFF|FALSE)'?|binlog_format\\s*=\\s*'?MIXED'?)\\s*");

    private final Set<String> managedTables;

    /**
     * Creates the rewriter.
     *
     * @param managedTables the upper-case names of the tables in the database {@code mysql} that the cluster manages
     */
    DumpStatements(Set<String> managedTables) {
        this.managedTables = managedTables;
    }

    /**
     * Replaces the statements in {@code sql} that must be skipped.
     *
     * @param sql one or more statements
     * @param database the session's default database
     * @return the rewritten text, or empty if nothing was replaced
     */
    Optional<String> replaceSkipped(String sql, boolean backslashEscapes, String database) {
        Deque<Replacement> replacements = new ArrayDeque<>();
        SqlTokens tokens = new SqlTokens(sql, backslashEscapes);
        int from = 0;
        while (from < sql.length()) {
            tokens.returnTo(from);
            int to = endOfStatement(tokens, sql.length());
            if (to < 0) {
                break; // The rest of the text is one stored program.
            }
            int start = from;
            String text = sql.substring(start, to);
            replacement(text, new SqlTokens(text, backslashEscapes), database)
                    .ifPresent(newText -> replacements.push(new Replacement(start, text.length(), newText)));
            from = to + 1;
        }
        if (replacements.isEmpty()) {
            return Optional.empty();
        }
        StringBuilder result = new StringBuilder(sql);
        // Replace from last to first, so that the offsets stay valid.
        for (Replacement replacement : replacements) {
            result.replace(replacement.from(), replacement.from() + replacement.length(), replacement.newText());
        }
        return Optional.of(result.toString());
    }

    private record Replacement(int from, int length, String newText) {}

    /** Returns the end offset of the next statement, or -1 if that statement is a stored program. */
    private static int endOfStatement(SqlTokens tokens, int length) {
        tokens.advance();
        boolean mayBeProgram = tokens.is("CREATE") || tokens.is("BEGIN") || tokens.is("ALTER");
        for (; tokens.kind() != Kind.END; tokens.advance()) {
            if (tokens.isSymbol(';')) {
                return tokens.mark() - 1;
            }
            if (mayBeProgram && tokens.kind() == Kind.WORD && PROGRAM_KEYWORDS.contains(tokens.upperText())) {
                return -1;
            }
        }
        return length;
    }

    private Optional<String> replacement(String text, SqlTokens tokens, String database) {
        if (tokens.advance() != Kind.WORD) {
            return Optional.empty();
        }
        String verb = tokens.upperText();
        boolean managed = switch (verb) {
            case "DROP", "CREATE", "ALTER" ->
                dropsSystemDatabase(tokens)
                        || targetsManagedTable(tokens, database)
                        || targetsOperatorAccount(text, verb, tokens);
            case "INSERT", "REPLACE" -> targetsManagedTable(tokens, database);
            case "GRANT" -> targetsOperatorAccount(text, verb, tokens);
            case "SET" ->
                isDumpSetting(text)
                        || NEEDLESS_SETTING.matcher(text).matches()
                        || targetsOperatorAccount(text, verb, tokens);
            // The two spaces identify the output of mariadb-dump.
            case "INSTALL" -> text.contains("`  SONAME '");
            default -> false;
        };
        if (managed) {
            return Optional.of(warning(text));
        }
        return verb.equals("FLUSH") && isLocalPrivilegeFlush(tokens)
                ? Optional.of("FLUSH PRIVILEGES")
                : Optional.empty();
    }

    /** Returns whether the current statement is {@code DROP DATABASE [IF EXISTS] mysql}. */
    static boolean dropsSystemDatabase(SqlTokens tokens) {
        int mark = tokens.mark();
        boolean drops = tokens.is("DROP");
        tokens.advance();
        boolean found = drops && (tokens.is("DATABASE") || tokens.is("SCHEMA"));
        tokens.advance();
        if (tokens.is("IF")) {
            tokens.advance();
            tokens.advance();
        }
        found &= tokens.matches(SYSTEM_DATABASE);
        tokens.returnTo(mark);
        return found;
    }

    /**
     * Returns whether the current statement is {@code FLUSH {LOCAL | NO_WRITE_TO_BINLOG} PRIVILEGES}, which would
     * affect only one node.
     */
    static boolean isLocalPrivilegeFlush(SqlTokens tokens) {
        int mark = tokens.mark();
        tokens.advance();
        boolean found = tokens.is("LOCAL") || tokens.is("NO_WRITE_TO_BINLOG");
        tokens.advance();
        found &= tokens.is("PRIVILEGES");
        tokens.returnTo(mark);
        return found;
    }

    /** Returns whether the statement targets exactly one table and the cluster manages that table. */
    private boolean targetsManagedTable(SqlTokens tokens, String database) {
        int mark = tokens.mark();
        do {
            tokens.advance();
        } while (tokens.kind() == Kind.WORD && BEFORE_TABLE.contains(tokens.upperText()));
        String name = tokens.upperText();
        String tableDatabase = database;
        tokens.advance();
        if (tokens.isSymbol('.')) {
            tableDatabase = name;
            tokens.advance();
            name = tokens.upperText();
            tokens.advance();
        }
        boolean singleTable = !tokens.isSymbol(',');
        tokens.returnTo(mark);
        return singleTable && tableDatabase.equalsIgnoreCase(SYSTEM_DATABASE) && managedTables.contains(name);
    }

    /**
     * Returns whether the statement affects only the operator's account, by creating it, dropping it with {@code IF
     * EXISTS}, or giving it privileges or roles.
     */
    private static boolean targetsOperatorAccount(String text, String verb, SqlTokens tokens) {
        int mark = tokens.mark();
        boolean namesOperator = false;
        boolean namesOtherAccounts = false;
        boolean hasIfExists = false;
        boolean hasRole = false;
        while (tokens.advance() != Kind.END) {
            namesOperator |= RefusalTable.namesNodeUser(tokens);
            namesOtherAccounts |= namesOperator && tokens.isSymbol(',');
            hasIfExists |= tokens.is("EXISTS");
            hasRole |= tokens.is("ROLE");
        }
        tokens.returnTo(mark);
        boolean hasDumpForm = switch (verb) {
            case "DROP" -> hasIfExists;
            case "ALTER", "SET" -> hasRole;
            default -> true;
        };
        return namesOperator && !namesOtherAccounts && hasDumpForm && !text.isEmpty();
    }

    private static boolean isDumpSetting(String text) {
        return SETTINGS.stream().anyMatch(setting -> text.strip().startsWith(setting));
    }

    private static String warning(String statement) {
        String excerpt = statement
                .strip()
                .replaceAll("\\s+", " ")
                .replaceAll("[^ -~]", "?")
                .replace("\\", "");
        if (excerpt.length() > MAX_EXCERPT_CHARS) {
            excerpt = excerpt.substring(0, MAX_EXCERPT_CHARS) + "...";
        }
        String message = "Shared DB skipped a statement that the cluster manages itself: " + excerpt;
        return "SIGNAL SQLSTATE '01000' SET MYSQL_ERRNO = 1235, MESSAGE_TEXT = '"
                + message.substring(0, Math.min(MAX_MESSAGE_CHARS, message.length()))
                        .replace("'", "''") + "'";
    }
}
