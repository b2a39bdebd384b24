package io.shareddb.proxy.mysql.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A statement that concerns the proxy and never reaches an engine. */
public sealed interface ProxyStatement {
    /** {@code SHOW SHAREDDB STATUS}. */
    record ShowStatus() implements ProxyStatement {}

    /**
     * {@code SHOW SHAREDDB BARRIER}, for peers only. Returns the sequence number that a linearizable read must see.
     * Nodes of the previous version send it during a rolling upgrade.
     */
    record Barrier() implements ProxyStatement {}

    /**
     * {@code SHOW SHAREDDB VARIABLES seq}, for peers only. Completes when the local engine has applied the global
     * variables that were set up to that transaction.
     */
    record AdoptVariables(long seq) implements ProxyStatement {}

    /** {@code SHOW SHAREDDB COMMIT seq}, for peers only. Completes when this node knows of that transaction. */
    record LearnCommit(long seq) implements ProxyStatement {}

    /** {@code SHOW SHAREDDB SESSIONS}, for peers only. Returns this node's rows for {@code SHOW PROCESSLIST}. */
    record Sessions() implements ProxyStatement {}

    /** {@code SHOW SHAREDDB WRITERS}, for peers only. Returns the connections that sessions use for writes. */
    record Writers() implements ProxyStatement {}

    /** {@code SHOW SHAREDDB IDS}, for peers only. Returns a row if stored code calls {@code CONNECTION_ID()}. */
    record Ids() implements ProxyStatement {}

    /** {@code SHOW SHAREDDB READERS}, for peers only. Returns the replicas that have registered with this node. */
    record Readers() implements ProxyStatement {}

    /**
     * {@code SHOW PROCESSLIST}.
     *
     * @param full whether statements are shown without truncation
     */
    record ShowProcessList(boolean full) implements ProxyStatement {}

    /**
     * {@code SHOW [SESSION] STATUS LIKE 'Ssl_cipher'} or {@code 'Ssl_version'}. The proxy answers it, because the
     * engine does not see the client's TLS connection.
     *
     * @param cipher true for the cipher, false for the version
     */
    record TlsStatus(boolean cipher) implements ProxyStatement {}

    /**
     * {@code SHOW STATUS} for {@code Threads_connected} only. The proxy answers it, because an engine sees neither idle
     * sessions nor those of other nodes.
     */
    record ThreadsConnected() implements ProxyStatement {}

    /** {@code SHOW STATUS} for {@code Shareddb_follower_lag}, by which tools can throttle their writes. */
    record FollowerLag() implements ProxyStatement {}

    /**
     * {@code SELECT @@shareddb_…}.
     *
     * @param variable the name in lower case, including the prefix
     * @param column the name of the result column
     */
    record Select(String variable, String column) implements ProxyStatement {}

    /** {@code SET [SESSION] shareddb_… = value, …}. */
    record Assign(List<Assignment> assignments) implements ProxyStatement {}

    /**
     * One part of an {@link Assign}.
     *
     * @param variable the name in lower case, including the prefix
     */
    record Assignment(String variable, String value) {}

    /** A {@code SET} of a proxy variable that also needs the engine, for an expression or for another variable. */
    record MixedAssign() implements ProxyStatement {}

    /** The prefix of all proxy variables. */
    String PREFIX = "shareddb";

    /** The prefix of the TLS status variables. */
    String TLS_PREFIX = "ssl";

    /**
     * The suffix of {@code Threads_connected}. It starts with the same letter as the prefixes, so one scan finds all
     * three.
     */
    String CONNECTED_SUFFIX = "s_connected";

    /** Parses {@code sql}, or returns empty if an engine must execute it. */
    static Optional<ProxyStatement> parse(CharSequence sql) {
        List<Token> tokens = Tokenizer.tokenize(sql).list();
        int size = tokens.size();
        if (size > 0 && tokens.get(size - 1).isSymbol(";")) {
            size--;
        }
        if (size < 2) {
            return Optional.empty();
        }
        List<Token> words = tokens.subList(0, size);
        return switch (words.get(0).text()) {
            case "SHOW" -> parseShow(words);
            case "SELECT" -> parseSelect(words);
            case "SET" -> parseAssign(words);
            default -> Optional.empty();
        };
    }

    private static Optional<ProxyStatement> parseShow(List<Token> tokens) {
        String status = statusVariable(tokens);
        if (status.equals("threads_connected")) {
            return Optional.of(new ThreadsConnected());
        }
        if (status.equals("shareddb_follower_lag")) {
            return Optional.of(new FollowerLag());
        }
        if ((status.equals("ssl_cipher") || status.equals("ssl_version"))
                && !tokens.get(1).isWord("GLOBAL")) {
            return Optional.of(new TlsStatus(status.equals("ssl_cipher")));
        }
        if (tokens.get(tokens.size() - 1).isWord("PROCESSLIST")) {
            boolean full = tokens.size() == 3 && tokens.get(1).isWord("FULL");
            return full || tokens.size() == 2 ? Optional.of(new ShowProcessList(full)) : Optional.empty();
        }
        if (tokens.size() == 4
                && tokens.get(1).isWord("SHAREDDB")
                && tokens.get(3).text().matches("\\d{1,18}")) {
            long seq = Long.parseLong(tokens.get(3).text());
            return switch (tokens.get(2).text()) {
                case "VARIABLES" -> Optional.of(new AdoptVariables(seq));
                case "COMMIT" -> Optional.of(new LearnCommit(seq));
                default -> Optional.empty();
            };
        }
        if (tokens.size() != 3 || !tokens.get(1).isWord("SHAREDDB")) {
            return Optional.empty();
        }
        return switch (tokens.get(2).text()) {
            case "STATUS" -> Optional.of(new ShowStatus());
            case "BARRIER" -> Optional.of(new Barrier());
            case "READERS" -> Optional.of(new Readers());
            case "WRITERS" -> Optional.of(new Writers());
            case "IDS" -> Optional.of(new Ids());
            case "SESSIONS" -> Optional.of(new Sessions());
            default -> Optional.empty();
        };
    }

    /**
     * Returns the lower-case variable name from {@code SHOW STATUS LIKE} or {@code WHERE Variable_name =}, or an empty
     * string for other statements.
     */
    private static String statusVariable(List<Token> tokens) {
        Token scope = tokens.get(1);
        int index = scope.isWord("SESSION") || scope.isWord("LOCAL") || scope.isWord("GLOBAL") ? 2 : 1;
        boolean like = tokens.size() == index + 3 && tokens.get(index + 1).isWord("LIKE");
        boolean where = tokens.size() == index + 5
                && tokens.get(index + 1).isWord("WHERE")
                && tokens.get(index + 2).text().equalsIgnoreCase("Variable_name")
                && (tokens.get(index + 3).isSymbol("=") || tokens.get(index + 3).isWord("LIKE"));
        Token name = tokens.get(tokens.size() - 1);
        return (like || where) && tokens.get(index).isWord("STATUS") && name.kind() == Token.Kind.STRING
                ? name.text().replace("\\", "").toLowerCase(Locale.ROOT)
                : "";
    }

    private static Optional<ProxyStatement> parseSelect(List<Token> tokens) {
        Token variable = tokens.get(1);
        if (variable.kind() != Token.Kind.SYSTEM_VARIABLE || !isProxyVariable(variable)) {
            return Optional.empty();
        }
        String name = variable.text().toLowerCase(Locale.ROOT);
        if (tokens.size() == 2) {
            return Optional.of(new Select(name, "@@" + name));
        }
        Token last = tokens.get(tokens.size() - 1);
        boolean alias =
                tokens.size() == 3 || (tokens.size() == 4 && tokens.get(2).isWord("AS"));
        return alias ? Optional.of(new Select(name, last.originalText())) : Optional.empty();
    }

    private static Optional<ProxyStatement> parseAssign(List<Token> tokens) {
        List<Assignment> assignments = new ArrayList<>();
        boolean needsEngine = false;
        int index = 1;
        while (index < tokens.size()) {
            int end = SetRules.endOfValue(tokens, index);
            List<Token> part = tokens.subList(SetRules.isSessionScope(tokens.get(index)) ? index + 1 : index, end);
            boolean forProxy = part.size() > 2
                    && isProxyVariable(part.get(0))
                    && (part.get(1).isSymbol("=") || part.get(1).isSymbol(":="));
            if (forProxy) {
                assignments.add(new Assignment(
                        part.get(0).text().toLowerCase(Locale.ROOT), part.get(2).text()));
            }
            needsEngine |= !forProxy || part.size() > 3 || end == tokens.size() - 1;
            if (part.stream().anyMatch(token -> token.isSymbol(";") || token.isWord("FOR"))) {
                break; // A later name may belong to a column.
            }
            index = end + 1;
        }
        return assignments.isEmpty()
                ? Optional.empty()
                : Optional.of(needsEngine ? new MixedAssign() : new Assign(List.copyOf(assignments)));
    }

    private static boolean isProxyVariable(Token token) {
        return token.kind() != Token.Kind.USER_VARIABLE
                && token.kind() != Token.Kind.STRING
                && token.text().toLowerCase(Locale.ROOT).startsWith(PREFIX + "_");
    }

    /** Quickly checks whether {@code sql} may concern the proxy. If it does not, the caller can skip parsing. */
    static boolean mayConcernProxy(String sql) {
        for (int i = sql.length() - TLS_PREFIX.length(); i >= 0; i--) {
            char first = sql.charAt(i);
            if ((first == 's' || first == 'S')
                    && (sql.regionMatches(true, i, PREFIX, 0, PREFIX.length())
                            || sql.regionMatches(true, i, CONNECTED_SUFFIX, 0, CONNECTED_SUFFIX.length())
                            || sql.regionMatches(true, i, TLS_PREFIX, 0, TLS_PREFIX.length()))) {
                return true;
            }
        }
        return false;
    }
}
