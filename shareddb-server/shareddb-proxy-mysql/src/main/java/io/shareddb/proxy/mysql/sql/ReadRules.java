package io.shareddb.proxy.mysql.sql;

import io.shareddb.proxy.mysql.sql.Statement.Kind;
import io.shareddb.proxy.mysql.sql.Statement.Target;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Decides which statements only read, and which of those return the same result on every engine with the same rows. */
final class ReadRules {
    /** Keywords that indicate a write or a lock. SQL requires quotes around identifiers with these names. */
    private static final Set<String> WRITE_KEYWORDS =
            Set.of("INTO", "UPDATE", "DELETE", "LOCK", "CALL", "PROCEDURE", "NEXTVAL", "LASTVAL", "SETVAL", "CURRVAL");

    /** Tables, schemas and columns that describe the server or its sessions instead of the data. */
    private static final Set<String> SERVER_STATE_NAMES = Set.of(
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
            "AUTO_INCREMENT"); // Differs on followers: the binlog omits ids that were allocated but not used.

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
            // ALTER DATABASE changes these two only on its own connection.
            "CHARACTER_SET_DATABASE",
            "COLLATION_DATABASE",
            // The rest are configured differently on followers, or identify a single engine.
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

    /** Matches the status counters that measure a session's own work. */
    private static final Pattern SESSION_COUNTERS =
            Pattern.compile("(?i)(com|handler|last_query|created_tmp|select|sort|bytes|questions).*");

    /** Matches the session counters that increase only on the connection to the leader. */
    private static final Pattern WRITE_COUNTERS =
            Pattern.compile("(?i)(com|handler)\\\\?_(insert|write|update|delete|replace|load|call|"
                    + "begin|commit|rollback|create|alter|drop).*");

    static final Set<String> DIAGNOSTIC_VARIABLES = Set.of("WARNING_COUNT", "ERROR_COUNT");

    private static final Set<String> DIAGNOSTIC_TABLES = Set.of("OPTIMIZER_TRACE", "PROFILING");

    private static final Set<String> SHOW_DIAGNOSTICS = Set.of("WARNINGS", "ERRORS", "PROFILE", "PROFILES");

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

    /** The {@code SHOW} subjects that describe the server software, which is the same on every node at all times. */
    private static final Set<String> SHOW_STATIC =
            Set.of("CHARACTER", "CHARSET", "COLLATION", "ENGINES", "PLUGINS", "PRIVILEGES");

    private static final Set<String> BEFORE_TABLE = Set.of("TABLE", "NEXTVAL", "LASTVAL", "SETVAL");

    private ReadRules() {}

    /** Classifies a {@code SELECT}, {@code WITH} or {@code EXPLAIN} statement. */
    static Statement classifyRead(List<Token> tokens) {
        Target target = readsTables(tokens) ? Target.ANY : Target.NO_TABLES;
        Set<SessionPin> pins = PinDetector.detect(tokens);
        for (int i = 0; i < tokens.size(); i++) {
            Token token = tokens.get(i);
            Token next = i + 1 < tokens.size() ? tokens.get(i + 1) : Token.word("");
            switch (token.kind()) {
                case WORD -> {
                    if (isDiagnosticTable(tokens, i)) {
                        target = stricter(target, Target.LAST);
                    }
                    Token previous = i == 0 ? token : tokens.get(i - 1);
                    if (isLockingClause(token, previous, next)) {
                        target = Target.LEADER;
                    } else if (isWrite(token, next) || (token.isWord("INSERT") && !next.isSymbol("("))) {
                        // An example is EXPLAIN ANALYZE DELETE.
                        Statement write =
                                Statement.of(Kind.OTHER, Target.LEADER).addingPins(pins);
                        return callsUnknownFunction(tokens, BEFORE_TABLE) ? write.addingPins(StateKind.ROUTINE) : write;
                    }
                    target = stricter(target, targetOfWord(token, next, previous));
                }
                case USER_VARIABLE -> target = Target.LEADER;
                case SYSTEM_VARIABLE -> target = stricter(target, targetOfVariable(token.text()));
                case QUOTED_NAME -> {
                    if (SERVER_STATE_NAMES.contains(Token.word(token.text()).text())) {
                        target = Target.LEADER;
                    }
                }
                case STRING, NUMBER, SYMBOL -> {}
            }
        }
        // An unknown function may have any effect. The engine rejects its writes where they are not allowed.
        if (callsUnknownFunction(tokens)) {
            return Statement.of(Kind.OTHER, Target.LEADER).addingPins(pins).addingPins(StateKind.ROUTINE);
        }
        boolean needsLeader = !pins.isEmpty() || showsAutoIncrement(tokens) || showsEvents(tokens);
        Statement read =
                Statement.of(Kind.READ, needsLeader ? Target.LEADER : target).addingPins(pins);
        return PinDetector.releasedLock(tokens).map(read::removingPins).orElse(read);
    }

    /** Returns whether the result may depend on the data. */
    private static boolean readsTables(List<Token> tokens) {
        return !(tokens.get(0).isWord("SELECT") || tokens.get(0).isWord("DO")) || namesTable(tokens);
    }

    static boolean namesTable(List<Token> tokens) {
        // FROM also occurs in functions such as EXTRACT, whose parentheses contain no SELECT.
        Deque<Boolean> outer = new ArrayDeque<>();
        boolean inQuery = !tokens.get(0).isWord("PREPARE");
        for (int i = 0; i + 1 < tokens.size(); i++) {
            Token token = tokens.get(i);
            Token next = tokens.get(i + 1);
            if (token.isSymbol("(")) {
                outer.push(inQuery);
                inQuery = false;
            } else if (token.isSymbol(")") && !outer.isEmpty()) {
                inQuery = outer.pop();
            } else if (token.isWord("SELECT")) {
                inQuery = true;
            } else if ((inQuery && token.isWord("FROM") && !next.isWord("DUAL"))
                    || (token.isWord("VALUE") && next.isWord("FOR"))
                    || (token.kind() == Token.Kind.WORD && BEFORE_TABLE.contains(token.text()))) {
                return true;
            }
        }
        return false;
    }

    /** Detects {@code SELECT * FROM information_schema.TABLES}, whose columns include the next auto-increment value. */
    private static boolean showsAutoIncrement(List<Token> tokens) {
        boolean allColumns = false;
        boolean tables = false;
        for (int i = 1; i < tokens.size(); i++) {
            Token previous = tokens.get(i - 1);
            allColumns |= tokens.get(i).isSymbol("*")
                    && (previous.isWord("SELECT") || previous.isSymbol(",") || previous.isSymbol("."));
            tables |= previous.isSymbol(".") && tokens.get(i).text().equalsIgnoreCase("TABLES");
        }
        return allColumns && tables;
    }

    /** Detects a read of an event table. All events appear as disabled on a follower's engine. */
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

    /** Detects an {@code INFORMATION_SCHEMA} table that describes the session's previous statements. */
    private static boolean isDiagnosticTable(List<Token> tokens, int index) {
        return index > 1
                && DIAGNOSTIC_TABLES.contains(tokens.get(index).text())
                && tokens.get(index - 1).isSymbol(".")
                && tokens.get(index - 2).isWord("INFORMATION_SCHEMA");
    }

    /**
     * Detects {@code FOR UPDATE}, {@code FOR SHARE} and {@code LOCK IN SHARE MODE}, which change nothing but block
     * other transactions.
     */
    private static boolean isLockingClause(Token token, Token previous, Token next) {
        return (previous.isWord("FOR") && (token.isWord("UPDATE") || token.isWord("SHARE")))
                || (token.isWord("LOCK") && next.isWord("IN"));
    }

    private static boolean isWrite(Token token, Token next) {
        boolean sequence = (token.isWord("NEXT") || token.isWord("PREVIOUS")) && next.isWord("VALUE");
        return sequence || WRITE_KEYWORDS.contains(token.text());
    }

    private static Target targetOfWord(Token token, Token next, Token previous) {
        if (previous.isWord("FOR") && token.isWord("CONNECTION")) {
            return Target.LEADER; // EXPLAIN FOR CONNECTION describes another connection's statement.
        }
        if (SERVER_STATE_NAMES.contains(token.text()) && !previous.isWord("AS")) {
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

    /**
     * Returns whether only the leader's engine has the value that a standalone server would have.
     *
     * @param variable the name in upper case
     */
    static boolean differsOnFollowers(String variable) {
        return LEADER_VARIABLES.contains(variable) || variable.contains("GTID");
    }

    private static Target targetOfVariable(String name) {
        if (name.startsWith("GLOBAL.") || differsOnFollowers(name)) {
            return Target.LEADER;
        }
        return DIAGNOSTIC_VARIABLES.contains(name) ? Target.LAST : Target.NO_TABLES;
    }

    static Target stricter(Target one, Target other) {
        return one.compareTo(other) >= 0 ? one : other;
    }

    /** Classifies a {@code SHOW} statement. */
    static Statement classifyShow(List<Token> tokens) {
        int index = 1;
        while (index < tokens.size()
                && (tokens.get(index).isWord("FULL")
                        || tokens.get(index).isWord("EXTENDED")
                        || tokens.get(index).isWord("SESSION")
                        || tokens.get(index).isWord("LOCAL"))) {
            index++;
        }
        String subject = index < tokens.size() ? tokens.get(index).text() : "";
        if (subject.equals("GLOBAL") && showsNodeStatus(tokens)) {
            return Statement.of(Kind.READ, Target.NODE);
        }
        if (subject.equals("STATUS")) {
            return Statement.of(Kind.READ, readsSessionCounters(tokens, index) ? Target.LAST : Target.LEADER);
        }
        if (subject.equals("CREATE")
                && index + 1 < tokens.size()
                && (tokens.get(index + 1).isWord("TABLE")
                        || tokens.get(index + 1).isWord("EVENT"))) {
            return Statement.of(Kind.READ, Target.LEADER); // It shows the next id or the event's status.
        }
        boolean count = subject.equals("COUNT"); // SHOW COUNT(*) WARNINGS
        if (SHOW_DIAGNOSTICS.contains(subject) || count) {
            return Statement.of(Kind.READ, Target.LAST);
        }
        Target target = SHOW_STATIC.contains(subject)
                ? Target.NO_TABLES
                : SHOW_ANYWHERE.contains(subject) ? Target.ANY : Target.LEADER;
        boolean variables = tokens.stream().anyMatch(token -> token.kind() == Token.Kind.USER_VARIABLE);
        return Statement.of(Kind.READ, variables ? Target.LEADER : target);
    }

    /** Detects an unfiltered {@code SHOW GLOBAL STATUS}. Tools throttle their writes by single values of the leader. */
    private static boolean showsNodeStatus(List<Token> tokens) {
        return tokens.size() == 3 && tokens.get(2).isWord("STATUS");
    }

    /** Detects {@code SHOW SESSION STATUS}, and {@code SHOW STATUS} for counters that measure a session's own work. */
    private static boolean readsSessionCounters(List<Token> tokens, int index) {
        boolean like = index + 2 < tokens.size() && tokens.get(index + 1).isWord("LIKE");
        if (like && WRITE_COUNTERS.matcher(tokens.get(index + 2).text()).matches()) {
            return false;
        }
        return index > 1
                || (like
                        && SESSION_COUNTERS
                                .matcher(tokens.get(index + 2).text())
                                .matches());
    }

    /** Returns whether the statement calls a function that may have side effects. */
    static boolean callsUnknownFunction(List<Token> tokens) {
        return callsUnknownFunction(tokens, Set.of());
    }

    private static boolean callsUnknownFunction(List<Token> tokens, Set<String> alsoKnown) {
        // DO is not reserved, so it can name a function anywhere but at the start.
        int first = !tokens.isEmpty() && tokens.get(0).isWord("DO") ? 1 : 0;
        for (int i = first; i + 1 < tokens.size(); i++) {
            if (!tokens.get(i + 1).isSymbol("(") || !tokens.get(i).isName()) {
                continue;
            }
            boolean qualified = i > 0 && tokens.get(i - 1).isSymbol(".");
            boolean quoted = tokens.get(i).kind() == Token.Kind.QUOTED_NAME;
            boolean columnList = precedesColumnList(tokens, i);
            String name = tokens.get(i).text();
            if (!columnList && (qualified || quoted || !(KnownFunctions.contains(name) || alsoKnown.contains(name)))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Detects a name that is followed by a column list and is not a function call, as in {@code WITH name (columns) AS}
     * or {@code AS name (columns)}.
     */
    private static boolean precedesColumnList(List<Token> tokens, int index) {
        return index > 0
                && (tokens.get(index - 1).isWord("AS")
                        || tokens.get(index - 1).isWord("WITH")
                        || tokens.get(index - 1).isWord("RECURSIVE"));
    }
}
