package io.shareddb.proxy.mysql.sql;

import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.sql.Statement.Target;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Which statements only read, and which of those give the same answer on every engine that has the same rows. */
final class ReadRules {
    /**
     * Where one of these stands as a word, the statement writes or locks; names like them must be quoted in SQL anyway.
     */
    private static final Set<String> WRITES =
            Set.of("INTO", "UPDATE", "DELETE", "LOCK", "CALL", "PROCEDURE", "NEXTVAL", "LASTVAL", "SETVAL", "CURRVAL");

    /** About the server or the session on it rather than about rows. */
    private static final Set<String> ABOUT_SERVER = Set.of(
            "PROCESSLIST",
            "PERFORMANCE_SCHEMA",
            "SYS",
            "INNODB_TRX",
            "INNODB_LOCKS",
            "INNODB_LOCK_WAITS",
            "METADATA_LOCK_INFO",
            "GLOBAL_STATUS",
            "GLOBAL_VARIABLES",
            "SESSION_VARIABLES",
            "SYSTEM_VARIABLES",
            "USER_STATISTICS",
            "CLIENT_STATISTICS",
            "INNODB_SYS_TABLESTATS",
            "INNODB_TABLESTATS",
            "AUTO_INCREMENT"); // the next id: those that the leader has used up are in no binlog

    private static final Set<String> LEADER_VARIABLES = Set.of(
            "IDENTITY",
            "LAST_INSERT_ID",
            "INSERT_ID",
            "LAST_GTID",
            "TX_READ_ONLY",
            "TRANSACTION_READ_ONLY",
            "IN_TRANSACTION",
            "PSEUDO_THREAD_ID",
            "RAND_SEED1",
            "RAND_SEED2",
            // an ALTER DATABASE changes them on its own connection alone
            "CHARACTER_SET_DATABASE",
            "COLLATION_DATABASE",
            // what followers' engines are set to otherwise, and what names one engine
            "READ_ONLY",
            "SUPER_READ_ONLY",
            "INNODB_READ_ONLY",
            "OFFLINE_MODE",
            "EVENT_SCHEDULER",
            "INNODB_STRICT_MODE",
            "SYNC_BINLOG",
            "INNODB_FLUSH_LOG_AT_TRX_COMMIT",
            "SERVER_ID",
            "SERVER_UUID",
            "SERVER_UID",
            "HOSTNAME",
            "PORT",
            "SOCKET",
            "DATADIR",
            "PID_FILE");

    /** Beginnings of counters of a session's own work. */
    private static final Pattern SESSION_COUNTERS =
            Pattern.compile("(?i)(com|handler|last_query|created_tmp|select|sort|bytes|questions).*");

    /** Those of them that only the leader's connection counts. */
    private static final Pattern WRITE_COUNTERS = Pattern.compile(
            "(?i)(com|handler)\\\\?_(insert|write|update|delete|replace|load|call|begin|commit|rollback|create|alter|drop).*");

    private static final Set<String> LAST_VARIABLES = Set.of("WARNING_COUNT", "ERROR_COUNT");

    private static final Set<String> ABOUT_LAST = Set.of("OPTIMIZER_TRACE", "PROFILING");

    private static final Set<String> SHOW_LAST = Set.of("WARNINGS", "ERRORS", "PROFILE", "PROFILES");

    private static final Set<String> SHOW_ANYWHERE = Set.of(
            "DATABASES",
            "SCHEMAS",
            "TABLES",
            "COLUMNS",
            "FIELDS",
            "INDEX",
            "INDEXES",
            "KEYS",
            "CREATE",
            "TRIGGERS",
            "FUNCTION",
            "PROCEDURE",
            "GRANTS");

    /** About the program, the same on every node at any time. */
    private static final Set<String> SHOW_PROGRAM =
            Set.of("CHARACTER", "CHARSET", "COLLATION", "ENGINES", "PLUGINS", "PRIVILEGES");

    private ReadRules() {}

    /** {@code SELECT}, {@code WITH}, {@code EXPLAIN}. */
    static Statement read(List<Token> tokens) {
        Target target = readsTables(tokens) ? Target.ANY : Target.NO_TABLES;
        Set<SessionPin> leaves = SessionMarks.of(tokens);
        for (int i = 0; i < tokens.size(); i++) {
            Token token = tokens.get(i);
            Token next = i + 1 < tokens.size() ? tokens.get(i + 1) : Token.word("");
            switch (token.kind()) {
                case WORD -> {
                    if (isAboutLast(tokens, i)) {
                        target = worse(target, Target.LAST);
                    }
                    Token previous = i == 0 ? token : tokens.get(i - 1);
                    if (locks(token, previous, next)) {
                        target = Target.LEADER;
                    } else if (isWrite(token, next) || (token.isWord("INSERT") && !next.isSymbol("("))) {
                        // EXPLAIN ANALYZE DELETE, for one
                        return Statement.of(Kind.OTHER, Target.LEADER).leaving(leaves);
                    }
                    target = worse(target, ofWord(token, next, previous));
                }
                case USER_VARIABLE -> target = Target.LEADER;
                case SYSTEM_VARIABLE -> target = worse(target, ofVariable(token.text()));
                case QUOTED_NAME -> {
                    if (ABOUT_SERVER.contains(Token.word(token.text()).text())) {
                        target = Target.LEADER;
                    }
                }
                case STRING, NUMBER, SYMBOL -> {}
            }
        }
        // A function that we do not know may do anything; engines refuse it to write where it must not.
        if (callsUnknown(tokens)) {
            return Statement.of(Kind.OTHER, Target.LEADER).leaving(leaves).leaving(SessionPin.Reason.ROUTINE);
        }
        boolean atLeader = !leaves.isEmpty() || showsNextIds(tokens) || showsEvents(tokens);
        Statement read =
                Statement.of(Kind.READ, atLeader ? Target.LEADER : target).leaving(leaves);
        return SessionMarks.released(tokens).map(read::clearing).orElse(read);
    }

    /** Whether the answer may depend on what is in the database; {@code FROM} inside a function counts as well. */
    private static boolean readsTables(List<Token> tokens) {
        if (!tokens.get(0).isWord("SELECT") && !tokens.get(0).isWord("DO")) {
            return true;
        }
        for (int i = 1; i < tokens.size(); i++) {
            boolean dual = i + 1 < tokens.size() && tokens.get(i + 1).isWord("DUAL");
            if ((tokens.get(i).isWord("FROM") && !dual)
                    || tokens.get(i).isWord("TABLE")
                    || tokens.get(i).isWord("JOIN")) {
                return true;
            }
        }
        return false;
    }

    /** {@code SELECT * FROM information_schema.TABLES}: among all columns is the next id. */
    private static boolean showsNextIds(List<Token> tokens) {
        boolean all = false;
        boolean tables = false;
        for (int i = 1; i < tokens.size(); i++) {
            Token previous = tokens.get(i - 1);
            all |= tokens.get(i).isSymbol("*")
                    && (previous.isWord("SELECT") || previous.isSymbol(",") || previous.isSymbol("."));
            tables |= previous.isSymbol(".") && tokens.get(i).text().equalsIgnoreCase("TABLES");
        }
        return all && tables;
    }

    /** To followers' engines all events are disabled. */
    private static boolean showsEvents(List<Token> tokens) {
        for (int i = 2; i < tokens.size(); i++) {
            if (tokens.get(i - 1).isSymbol(".") && isEventTable(tokens.get(i - 2), tokens.get(i))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isEventTable(Token database, Token table) {
        return (table.text().equalsIgnoreCase("EVENTS") && database.text().equalsIgnoreCase("INFORMATION_SCHEMA"))
                || (table.text().equalsIgnoreCase("EVENT") && database.text().equalsIgnoreCase("MYSQL"));
    }

    /** A table of {@code INFORMATION_SCHEMA} that shows what the session did before. */
    private static boolean isAboutLast(List<Token> tokens, int at) {
        return at > 1
                && ABOUT_LAST.contains(tokens.get(at).text())
                && tokens.get(at - 1).isSymbol(".")
                && tokens.get(at - 2).isWord("INFORMATION_SCHEMA");
    }

    /**
     * {@code FOR UPDATE}, {@code FOR SHARE}, {@code LOCK IN SHARE MODE}: changes nothing, but others must wait for it.
     */
    private static boolean locks(Token token, Token previous, Token next) {
        return (previous.isWord("FOR") && (token.isWord("UPDATE") || token.isWord("SHARE")))
                || (token.isWord("LOCK") && next.isWord("IN"));
    }

    private static boolean isWrite(Token token, Token next) {
        boolean sequence = (token.isWord("NEXT") || token.isWord("PREVIOUS")) && next.isWord("VALUE");
        return sequence || WRITES.contains(token.text());
    }

    private static Target ofWord(Token token, Token next, Token previous) {
        if (previous.isWord("FOR") && token.isWord("CONNECTION")) {
            return Target.LEADER; // EXPLAIN FOR CONNECTION: what that one executes
        }
        if (ABOUT_SERVER.contains(token.text()) && !previous.isWord("AS")) {
            return Target.LEADER;
        }
        if (token.isWord("SESSION_STATUS")) {
            return Target.LAST;
        }
        if (!next.isSymbol("(")) {
            return Target.NO_TABLES;
        }
        return switch (token.text()) {
            case "FOUND_ROWS", "ROW_COUNT" -> Target.LAST;
            case "GET_LOCK", "RELEASE_LOCK", "RELEASE_ALL_LOCKS", "IS_FREE_LOCK", "IS_USED_LOCK" -> Target.LEADER;
            case "LAST_INSERT_ID",
                    "CONNECTION_ID",
                    "MASTER_GTID_WAIT",
                    "MASTER_POS_WAIT",
                    "WAIT_FOR_EXECUTED_GTID_SET",
                    "UUID_SHORT" -> Target.LEADER;
            default -> Target.NO_TABLES;
        };
    }

    /** Only the leader's engine has the value that one server would have; {@code variable} is in upper case. */
    static boolean differsOnFollowers(String variable) {
        return LEADER_VARIABLES.contains(variable) || variable.contains("GTID");
    }

    private static Target ofVariable(String name) {
        if (name.startsWith("GLOBAL.") || differsOnFollowers(name)) {
            return Target.LEADER;
        }
        return LAST_VARIABLES.contains(name) ? Target.LAST : Target.NO_TABLES;
    }

    static Target worse(Target one, Target other) {
        return one.compareTo(other) >= 0 ? one : other;
    }

    /** {@code SHOW …}. */
    static Statement show(List<Token> tokens) {
        int at = 1;
        while (at < tokens.size()
                && (tokens.get(at).isWord("FULL")
                        || tokens.get(at).isWord("EXTENDED")
                        || tokens.get(at).isWord("SESSION")
                        || tokens.get(at).isWord("LOCAL"))) {
            at++;
        }
        String what = at < tokens.size() ? tokens.get(at).text() : "";
        if (what.equals("STATUS")) {
            return Statement.of(Kind.READ, asksForSessionsWork(tokens, at) ? Target.LAST : Target.LEADER);
        }
        if (what.equals("CREATE")
                && at + 1 < tokens.size()
                && (tokens.get(at + 1).isWord("TABLE") || tokens.get(at + 1).isWord("EVENT"))) {
            return Statement.of(Kind.READ, Target.LEADER); // it shows the next id, or whether the event is enabled
        }
        boolean count = what.equals("COUNT"); // SHOW COUNT(*) WARNINGS
        if (SHOW_LAST.contains(what) || count) {
            return Statement.of(Kind.READ, Target.LAST);
        }
        Target target = SHOW_PROGRAM.contains(what)
                ? Target.NO_TABLES
                : SHOW_ANYWHERE.contains(what) ? Target.ANY : Target.LEADER;
        boolean variables = tokens.stream().anyMatch(token -> token.kind() == Token.Kind.USER_VARIABLE);
        return Statement.of(Kind.READ, variables ? Target.LEADER : target);
    }

    /** {@code SHOW SESSION STATUS}, or without {@code SESSION} what only sessions count. */
    private static boolean asksForSessionsWork(List<Token> tokens, int at) {
        boolean like = at + 2 < tokens.size() && tokens.get(at + 1).isWord("LIKE");
        if (like && WRITE_COUNTERS.matcher(tokens.get(at + 2).text()).matches()) {
            return false;
        }
        return at > 1
                || (like && SESSION_COUNTERS.matcher(tokens.get(at + 2).text()).matches());
    }

    /** Whether a function is called that may do more than compute. */
    static boolean callsUnknown(List<Token> tokens) {
        for (int i = 0; i + 1 < tokens.size(); i++) {
            if (!tokens.get(i + 1).isSymbol("(") || !tokens.get(i).isName()) {
                continue;
            }
            boolean qualified = i > 0 && tokens.get(i - 1).isSymbol(".");
            boolean quoted = tokens.get(i).kind() == Token.Kind.QUOTED_NAME;
            boolean names = namesColumns(tokens, i);
            if (!names
                    && (qualified
                            || quoted
                            || !KnownFunctions.contains(tokens.get(i).text()))) {
                return true;
            }
        }
        return false;
    }

    /** {@code WITH name (columns) AS}, {@code AS name (columns)}, {@code USE INDEX (…)}: names, not calls. */
    private static boolean namesColumns(List<Token> tokens, int at) {
        return at > 0
                && (tokens.get(at - 1).isWord("AS")
                        || tokens.get(at - 1).isWord("WITH")
                        || tokens.get(at - 1).isWord("RECURSIVE"));
    }
}
