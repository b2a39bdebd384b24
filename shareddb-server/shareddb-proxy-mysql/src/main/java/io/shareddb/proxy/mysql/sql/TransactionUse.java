package io.shareddb.proxy.mysql.sql;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The meaning of a statement for a read-only transaction on a follower. The first matching constant applies. */
public enum TransactionUse {
    BEGIN_READ_ONLY("START TRANSACTION READ ONLY"),
    BEGIN("START TRANSACTION|BEGIN( WORK)?"),
    END("(COMMIT|ROLLBACK)( WORK)?( AND( NO)? CHAIN)?( NO RELEASE)?"),
    END_ON_LEADER("START TRANSACTION (READ WRITE|(READ (ONLY|WRITE) , )?WITH CONSISTENT SNAPSHOT)"
            + "|(COMMIT|ROLLBACK)( WORK)?( AND NO CHAIN)? RELEASE"),
    SET_READ_ONLY("SET SESSION TRANSACTION READ ONLY"),
    SET_READ_WRITE("SET SESSION TRANSACTION READ WRITE"),
    DISABLE_AUTOCOMMIT("SET (SESSION |@)?AUTOCOMMIT = (0|OFF)"),
    /** The local connection gives the right answer if the session is read-only. */
    GET_ACCESS_MODE("SELECT @(TX|TRANSACTION)_READ_ONLY"),
    /** The answer does not depend on the transaction, so another connection can give it. */
    INDEPENDENT("(?!.*(IN_TRANSACTION|NEXTVAL))(SELECT|DO|SHOW|SET @ :?=(?!.*=)) .*"),
    /** A query that any engine can answer, unless the functions that it calls need the leader. */
    QUERY("(?!.* INTO )(SELECT|WITH) .*"),
    OTHER(".*");

    private static final Pattern LEADER_WORDS = Pattern.compile("(?i)@|_LOCKS?\\b|\\b(LOCK|SHARE|CALL|VALUE\\s+FOR"
            + "|GLOBAL|PERSIST(_ONLY)?|KILL"
            + "|(NEXT|LAST|CURR)VAL|LAST_INSERT_ID|CONNECTION_ID|UUID_SHORT|LOAD_FILE|FOUND_ROWS|ROW_COUNT"
            + "|(INFORMATION|PERFORMANCE)_SCHEMA|SYS|MYSQL)\\b|GTID|_POS_WAIT|_THREAD_ID");

    private final Pattern words;

    TransactionUse(String words) {
        this.words = Pattern.compile(words, Pattern.DOTALL);
    }

    public static TransactionUse of(String sql, boolean backslashEscapes) {
        Tokenizer.Tokens all = Tokenizer.tokenize(sql, backslashEscapes);
        List<List<Token>> statements = StatementClassifier.split(all.list());
        if (all.executableComments() || statements.size() != 1 || (sql.contains("\\\"") && sql.contains(";"))) {
            return OTHER;
        }
        List<Token> tokens = statements.get(0);
        String text = tokens.stream().map(TransactionUse::wordOf).collect(Collectors.joining(" "));
        boolean usesData = text.startsWith("SHOW ") ? text.contains("SELECT") : ReadRules.namesTable(tokens);
        return Stream.of(values())
                .filter(use -> use.words.matcher(text).matches())
                .filter(use -> use != INDEPENDENT || !(usesData || ReadRules.callsUnknownFunction(tokens)))
                .filter(use -> use != QUERY || !mayNeedLeader(text))
                .findFirst()
                .orElseThrow();
    }

    /** Returns whether {@code code} mentions a lock, a variable, or other state of a session or a server. */
    public static boolean mayNeedLeader(String code) {
        return LEADER_WORDS.matcher(code).find();
    }

    private static String wordOf(Token token) {
        return switch (token.kind()) {
            case STRING -> "''";
            case QUOTED_NAME -> "`" + token.text();
            case USER_VARIABLE -> "@";
            case SYSTEM_VARIABLE -> "@" + token.text();
            case WORD, NUMBER, SYMBOL -> token.text();
        };
    }

    /** Returns whether the statement ends the open transaction. */
    public boolean ends() {
        return compareTo(END_ON_LEADER) <= 0;
    }
}
