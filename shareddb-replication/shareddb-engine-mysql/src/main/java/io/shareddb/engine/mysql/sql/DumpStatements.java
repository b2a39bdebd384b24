package io.shareddb.engine.mysql.sql;

import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.sql.SqlTokens.Kind;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Allows a full server dump to be loaded even though it contains state that the cluster manages, such as the
 * replication position and the operator's account. Stateless.
 *
 * <p>{@link RuleBasedStatementPolicy} refuses statements on that state. If such a statement has the form that
 * {@code mariadb-dump} or {@code mysqldump} writes, this class replaces it with a statement that only raises a warning.
 */
final class DumpStatements {
    private static final String OPERATOR = EngineAccess.OPERATOR.toUpperCase(Locale.ROOT);
    private static final String SYSTEM_DATABASE = "MYSQL";
    private static final int MAX_MESSAGE = 128; // MySQL's limit for the message of SIGNAL.
    private static final int MAX_SHOWN = 60;

    /** Keywords that introduce a body, which may contain semicolons. */
    private static final Set<String> PROGRAMS = Set.of("PROCEDURE", "FUNCTION", "TRIGGER", "EVENT", "PACKAGE", "BEGIN");

    private static final Set<String> BEFORE_TABLE =
            Set.of("TABLE", "TABLES", "INTO", "IF", "NOT", "EXISTS", "IGNORE", "LOW_PRIORITY", "DELAYED");

    /** The {@code SET} statements to skip, exactly as the dump programs write them. */
    private static final Set<String> SETTINGS = Set.of(
            "SET @@SESSION.SQL_LOG_BIN= 0",
            "SET @@SESSION.SQL_LOG_BIN = @MYSQLDUMP_TEMP_LOG_BIN",
            "SET @@GLOBAL.GTID_PURGED=");

    private final Set<String> tables;

    /**
     * Creates the rewriter.
     *
     * @param tables the upper-case names of the tables in the database {@code mysql} that the cluster manages
     */
    DumpStatements(Set<String> tables) {
        this.tables = tables;
    }

    /**
     * Replaces the statements in {@code sql} that must be skipped.
     *
     * @param sql one or more statements
     * @param database the session's default database
     * @return the rewritten text, or empty if nothing was replaced
     */
    Optional<String> passOver(String sql, boolean backslashEscapes, String database) {
        Deque<Piece> pieces = new ArrayDeque<>();
        SqlTokens tokens = new SqlTokens(sql, backslashEscapes);
        int from = 0;
        while (from < sql.length()) {
            tokens.returnTo(from);
            int to = end(tokens, sql.length());
            if (to < 0) {
                break; // The rest of the text is one stored program.
            }
            int start = from;
            String text = sql.substring(start, to);
            replacement(text, new SqlTokens(text, backslashEscapes), database)
                    .ifPresent(with -> pieces.push(new Piece(start, text.length(), with)));
            from = to + 1;
        }
        if (pieces.isEmpty()) {
            return Optional.empty();
        }
        StringBuilder rest = new StringBuilder(sql);
        for (Piece piece : pieces) { // Replace from last to first, so that the offsets stay valid.
            rest.replace(piece.from(), piece.from() + piece.length(), piece.with());
        }
        return Optional.of(rest.toString());
    }

    private record Piece(int from, int length, String with) {}

    /** Returns the end offset of the next statement, or -1 if that statement is a stored program. */
    private static int end(SqlTokens tokens, int length) {
        tokens.advance();
        boolean mayBeProgram = tokens.is("CREATE") || tokens.is("BEGIN") || tokens.is("ALTER");
        for (; tokens.kind() != Kind.END; tokens.advance()) {
            if (tokens.isSymbol(';')) {
                return tokens.mark() - 1;
            }
            if (mayBeProgram && tokens.kind() == Kind.WORD && PROGRAMS.contains(tokens.upperText())) {
                return -1;
            }
        }
        return length;
    }

    private Optional<String> replacement(String text, SqlTokens tokens, String database) {
        if (tokens.advance() != Kind.WORD) {
            return Optional.empty();
        }
        String first = tokens.upperText();
        boolean own =
                switch (first) {
                    case "DROP", "CREATE", "ALTER" ->
                        isSystemDatabase(tokens) || isOwnTable(tokens, database) || isOperator(text, first, tokens);
                    case "INSERT", "REPLACE" -> isOwnTable(tokens, database);
                    case "GRANT" -> isOperator(text, first, tokens);
                    case "SET" -> isSetting(text) || isOperator(text, first, tokens);
                    // The two spaces identify the output of mariadb-dump.
                    case "INSTALL" -> text.contains("`  SONAME '");
                    default -> false;
                };
        if (own) {
            return Optional.of(warning(text));
        }
        return first.equals("FLUSH") && isFlushOfPrivileges(tokens)
                ? Optional.of("FLUSH PRIVILEGES")
                : Optional.empty();
    }

    /** Returns whether the current statement is {@code DROP DATABASE [IF EXISTS] mysql}. */
    static boolean isSystemDatabase(SqlTokens tokens) {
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
    static boolean isFlushOfPrivileges(SqlTokens tokens) {
        int mark = tokens.mark();
        tokens.advance();
        boolean found = tokens.is("LOCAL") || tokens.is("NO_WRITE_TO_BINLOG");
        tokens.advance();
        found &= tokens.is("PRIVILEGES");
        tokens.returnTo(mark);
        return found;
    }

    /** Returns whether the statement targets exactly one table and the cluster manages that table. */
    private boolean isOwnTable(SqlTokens tokens, String database) {
        int mark = tokens.mark();
        do {
            tokens.advance();
        } while (tokens.kind() == Kind.WORD && BEFORE_TABLE.contains(tokens.upperText()));
        String name = tokens.upperText();
        String in = database;
        tokens.advance();
        if (tokens.isSymbol('.')) {
            in = name;
            tokens.advance();
            name = tokens.upperText();
            tokens.advance();
        }
        boolean alone = !tokens.isSymbol(',');
        tokens.returnTo(mark);
        return alone && in.equalsIgnoreCase(SYSTEM_DATABASE) && tables.contains(name);
    }

    /**
     * Returns whether the statement affects only the operator's account, by creating it, dropping it with {@code IF
     * EXISTS}, or giving it privileges or roles.
     */
    private static boolean isOperator(String text, String first, SqlTokens tokens) {
        int mark = tokens.mark();
        boolean named = false;
        boolean others = false;
        boolean exists = false;
        boolean role = false;
        while (tokens.advance() != Kind.END) {
            named |= tokens.matches(OPERATOR);
            others |= named && tokens.isSymbol(',');
            exists |= tokens.is("EXISTS");
            role |= tokens.is("ROLE");
        }
        tokens.returnTo(mark);
        boolean ofDump =
                switch (first) {
                    case "DROP" -> exists;
                    case "ALTER", "SET" -> role;
                    default -> true;
                };
        return named && !others && ofDump && !text.isEmpty();
    }

    private static boolean isSetting(String text) {
        return SETTINGS.stream().anyMatch(known -> text.strip().startsWith(known));
    }

    private static String warning(String statement) {
        String shown = statement
                .strip()
                .replaceAll("\\s+", " ")
                .replaceAll("[^ -~]", "?")
                .replace("\\", "");
        if (shown.length() > MAX_SHOWN) {
            shown = shown.substring(0, MAX_SHOWN) + "...";
        }
        String message = "Shared DB skipped a statement that the cluster manages itself: " + shown;
        return "SIGNAL SQLSTATE '01000' SET MYSQL_ERRNO = 1290, MESSAGE_TEXT = '"
                + message.substring(0, Math.min(MAX_MESSAGE, message.length())).replace("'", "''") + "'";
    }
}
