package io.shareddb.proxy.mysql.sql;

import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What binlog readers say before they ask for the stream, as far as the proxy has to know it. */
public sealed interface BinlogStatement {
    /** Questions that an engine would answer for its own binlog, which is not the one that readers get. */
    enum Question implements BinlogStatement {
        /** {@code SHOW MASTER STATUS} and its synonyms. */
        STATUS,
        /** {@code SHOW REPLICA STATUS}: the leader's engine remembers that it has followed. */
        REPLICA_STATUS,
        /** {@code SHOW BINARY LOGS}. */
        FILES,
        /** {@code SELECT @@global.gtid_purged}. */
        SELECT_PURGED,
        /** {@code SHOW GLOBAL VARIABLES LIKE 'gtid_purged'}. */
        SHOW_PURGED,
        /** {@code SHOW VARIABLES LIKE 'log_slave_updates'}: whether the binlog has what other servers committed. */
        SLAVE_UPDATES,
        /** The same under its newer name. */
        REPLICA_UPDATES
    }

    /** User variables by which a reader describes the stream that it wants. */
    enum Variable {
        GTIDS,
        UNTIL,
        HEARTBEAT,
        CHECKSUM,
        CAPABILITY,
        SEMI_SYNC
    }

    /**
     * A {@code SET} of such variables.
     *
     * @param values literals without their quotes; {@code ?} for other expressions
     */
    record Settings(Map<Variable, String> values) implements BinlogStatement {}

    /** Longer texts are not looked at. */
    int MAX_LENGTH = 16 << 10;

    /** How they begin. Ordinary reads and writes are not searched any further. */
    Pattern START = Pattern.compile("(?i)\\s*+(?:/\\*.{0,100}?\\*/\\s*+)?(?:set|show|select\\s*+@)");

    /** Text without this is none of them. */
    Pattern HINT = Pattern.compile("(?i)master|slave|@source_|@rpl_|binlog|binary|gtid_purged|replica");

    /** Reads {@code sql}; empty if it is something else. */
    static Optional<BinlogStatement> parse(String sql) {
        if (sql.length() > MAX_LENGTH
                || !START.matcher(sql).lookingAt()
                || !HINT.matcher(sql).find()) {
            return Optional.empty();
        }
        List<List<Token>> statements =
                StatementClassifier.split(Tokenizer.tokenize(sql).list());
        Map<Variable, String> values = new EnumMap<>(Variable.class);
        statements.stream()
                .filter(tokens -> tokens.get(0).isWord("SET"))
                .forEach(tokens -> assignments(tokens, values));
        if (!values.isEmpty()) {
            return Optional.of(new Settings(values));
        }
        return statements.size() == 1 ? Optional.ofNullable(question(statements.get(0))) : Optional.empty();
    }

    private static @Nullable Question question(List<Token> tokens) {
        String words = tokens.stream()
                .map(token -> token.kind() == Token.Kind.SYSTEM_VARIABLE ? "@@" + token.text() : token.text())
                .collect(Collectors.joining(" "));
        return switch (words.toUpperCase(Locale.ROOT)) {
            case "SHOW MASTER STATUS", "SHOW BINLOG STATUS", "SHOW BINARY LOG STATUS" -> Question.STATUS;
            case "SHOW SLAVE STATUS", "SHOW REPLICA STATUS", "SHOW ALL SLAVES STATUS", "SHOW ALL REPLICAS STATUS" ->
                Question.REPLICA_STATUS;
            case "SHOW BINARY LOGS", "SHOW MASTER LOGS" -> Question.FILES;
            case "SELECT @@GLOBAL.GTID_PURGED" -> Question.SELECT_PURGED;
            case "SHOW GLOBAL VARIABLES LIKE GTID_PURGED" -> Question.SHOW_PURGED;
            case "SHOW VARIABLES LIKE LOG_SLAVE_UPDATES", "SHOW GLOBAL VARIABLES LIKE LOG_SLAVE_UPDATES" ->
                Question.SLAVE_UPDATES;
            case "SHOW VARIABLES LIKE LOG_REPLICA_UPDATES", "SHOW GLOBAL VARIABLES LIKE LOG_REPLICA_UPDATES" ->
                Question.REPLICA_UPDATES;
            default -> null;
        };
    }

    private static void assignments(List<Token> tokens, Map<Variable, String> values) {
        for (int i = 1; i + 2 < tokens.size(); i++) {
            Variable variable = tokens.get(i).kind() == Token.Kind.USER_VARIABLE ? variable(tokens.get(i)) : null;
            if (variable != null
                    && (tokens.get(i + 1).isSymbol("=") || tokens.get(i + 1).isSymbol(":="))) {
                Token value = tokens.get(i + 2);
                boolean literal = value.kind() == Token.Kind.STRING || value.kind() == Token.Kind.NUMBER;
                boolean alone = i + 3 == tokens.size() || tokens.get(i + 3).isSymbol(",");
                values.put(variable, literal && alone ? value.text() : "?");
            }
        }
    }

    private static @Nullable Variable variable(Token name) {
        return switch (name.text().toLowerCase(Locale.ROOT)) {
            case "slave_connect_state" -> Variable.GTIDS;
            case "slave_until_gtid" -> Variable.UNTIL;
            case "master_heartbeat_period", "source_heartbeat_period" -> Variable.HEARTBEAT;
            case "master_binlog_checksum", "source_binlog_checksum" -> Variable.CHECKSUM;
            case "mariadb_slave_capability" -> Variable.CAPABILITY;
            case "rpl_semi_sync_slave", "rpl_semi_sync_replica" -> Variable.SEMI_SYNC;
            default -> null;
        };
    }
}
