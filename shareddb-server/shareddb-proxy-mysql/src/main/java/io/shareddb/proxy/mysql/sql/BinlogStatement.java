package io.shareddb.proxy.mysql.sql;

import io.shareddb.engine.mysql.relay.EventListing;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A statement that a binlog reader sends before it requests the stream, and that the proxy must interpret. */
public sealed interface BinlogStatement {
    /** A query that an engine would answer for its own binlog, which differs from the binlog that readers receive. */
    enum Query implements BinlogStatement {
        /** {@code SHOW MASTER STATUS} and its synonyms. */
        STATUS,
        /** {@code SHOW REPLICA STATUS}. The leader's engine would still report its earlier state as a follower. */
        REPLICA_STATUS,
        /** {@code SHOW BINARY LOGS}. */
        FILES,
        /** {@code SELECT @@global.gtid_purged}. */
        SELECT_PURGED,
        /** {@code SHOW GLOBAL VARIABLES LIKE 'gtid_purged'}. */
        SHOW_PURGED,
        /**
         * {@code SHOW VARIABLES LIKE 'log_slave_updates'}: whether the binlog contains the transactions of other
         * servers.
         */
        SLAVE_UPDATES,
        /** {@code SHOW VARIABLES LIKE 'log_replica_updates'}, the newer name of {@code log_slave_updates}. */
        REPLICA_UPDATES
    }

    /** {@code SHOW REPLICAS} or a synonym, in upper case. An engine would list only the node's capture. */
    record Replicas(String sql) implements BinlogStatement {}

    /** {@code SHOW BINLOG EVENTS}. */
    record Events(EventListing listing) implements BinlogStatement {}

    /** A user variable with which a reader configures its stream. */
    enum Variable {
        GTIDS,
        UNTIL,
        HEARTBEAT,
        CHECKSUM,
        CAPABILITY,
        UUID,
        SEMI_SYNC
    }

    /**
     * A {@code SET} of stream variables.
     *
     * @param values literals without their quotes, or {@code ?} for other expressions
     */
    record Settings(Map<Variable, String> values) implements BinlogStatement {}

    /** The maximum length of a text that is parsed. */
    int MAX_LENGTH = 16 << 10;

    /** Matches the start of these statements, so that ordinary reads and writes are not searched further. */
    Pattern START = Pattern.compile("(?i)\\s*+(?:/\\*.{0,100}?\\*/\\s*+)?(?:set|show|select\\s*+@)");

    /** Matches the keywords of these statements; each statement contains at least one. */
    Pattern KEYWORDS = Pattern.compile("(?i)master|slave|@source_|@rpl_|binlog|binary|gtid_purged|replica");

    /** Matches the tokens of {@link Events}. The engine answers for the names of its own files. */
    Pattern EVENTS = Pattern.compile("SHOW BINLOG EVENTS(?: IN (shareddb\\.\\d+))?(?: FROM (\\d{1,18}))?"
            + "(?: LIMIT(?: (\\d{1,18}) ,)? (\\d{1,18})(?: OFFSET (\\d{1,18}))?)?");

    /** Parses {@code sql}, or returns empty if it is not a binlog statement. */
    static Optional<BinlogStatement> parse(String sql) {
        if (sql.length() > MAX_LENGTH
                || !START.matcher(sql).lookingAt()
                || !KEYWORDS.matcher(sql).find()) {
            return Optional.empty();
        }
        List<List<Token>> statements =
                StatementClassifier.split(Tokenizer.tokenize(sql).list());
        Map<Variable, String> values = new EnumMap<>(Variable.class);
        statements.stream()
                .filter(tokens -> tokens.get(0).isWord("SET"))
                .forEach(tokens -> collectAssignments(tokens, values));
        if (!values.isEmpty()) {
            return Optional.of(new Settings(values));
        }
        return statements.size() == 1 ? Optional.ofNullable(parseQuery(statements.get(0))) : Optional.empty();
    }

    private static @Nullable BinlogStatement parseQuery(List<Token> tokens) {
        String words = tokens.stream()
                .map(token -> token.kind() == Token.Kind.SYSTEM_VARIABLE ? "@@" + token.text() : token.text())
                .collect(Collectors.joining(" "));
        Matcher events = EVENTS.matcher(words);
        if (events.matches()) {
            String file = events.group(1) == null ? "" : events.group(1);
            long offset = number(events, 3, number(events, 5, 0));
            return new Events(new EventListing(file, number(events, 2, 0), offset, number(events, 4, Long.MAX_VALUE)));
        }
        return switch (words.toUpperCase(Locale.ROOT)) {
            case "SHOW SLAVE HOSTS", "SHOW REPLICA HOSTS", "SHOW REPLICAS" -> new Replicas(words);
            case "SHOW MASTER STATUS", "SHOW BINLOG STATUS", "SHOW BINARY LOG STATUS" -> Query.STATUS;
            case "SHOW SLAVE STATUS", "SHOW REPLICA STATUS", "SHOW ALL SLAVES STATUS", "SHOW ALL REPLICAS STATUS" ->
                Query.REPLICA_STATUS;
            case "SHOW BINARY LOGS", "SHOW MASTER LOGS" -> Query.FILES;
            case "SELECT @@GLOBAL.GTID_PURGED" -> Query.SELECT_PURGED;
            case "SHOW GLOBAL VARIABLES LIKE GTID_PURGED" -> Query.SHOW_PURGED;
            case "SHOW VARIABLES LIKE LOG_SLAVE_UPDATES", "SHOW GLOBAL VARIABLES LIKE LOG_SLAVE_UPDATES" ->
                Query.SLAVE_UPDATES;
            case "SHOW VARIABLES LIKE LOG_REPLICA_UPDATES", "SHOW GLOBAL VARIABLES LIKE LOG_REPLICA_UPDATES" ->
                Query.REPLICA_UPDATES;
            default -> null;
        };
    }

    private static long number(Matcher matcher, int group, long fallback) {
        return matcher.group(group) == null ? fallback : Long.parseLong(matcher.group(group));
    }

    private static void collectAssignments(List<Token> tokens, Map<Variable, String> values) {
        for (int i = 1; i + 2 < tokens.size(); i++) {
            Variable variable = tokens.get(i).kind() == Token.Kind.USER_VARIABLE ? variable(tokens.get(i)) : null;
            if (variable != null
                    && (tokens.get(i + 1).isSymbol("=") || tokens.get(i + 1).isSymbol(":="))) {
                Token value = tokens.get(i + 2);
                boolean literal = value.kind() == Token.Kind.STRING || value.kind() == Token.Kind.NUMBER;
                boolean isWholeValue =
                        i + 3 == tokens.size() || tokens.get(i + 3).isSymbol(",");
                values.put(variable, literal && isWholeValue ? value.text() : "?");
            }
        }
    }

    private static @Nullable Variable variable(Token name) {
        return switch (name.text().toLowerCase(Locale.ROOT)) {
            case "slave_connect_state" -> Variable.GTIDS;
            case "slave_uuid", "replica_uuid" -> Variable.UUID;
            case "slave_until_gtid" -> Variable.UNTIL;
            case "master_heartbeat_period", "source_heartbeat_period" -> Variable.HEARTBEAT;
            case "master_binlog_checksum", "source_binlog_checksum" -> Variable.CHECKSUM;
            case "mariadb_slave_capability" -> Variable.CAPABILITY;
            case "rpl_semi_sync_slave", "rpl_semi_sync_replica" -> Variable.SEMI_SYNC;
            default -> null;
        };
    }
}
