package io.shareddb.server.proxy;

import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.handshake.ClientLoginConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Executes the same statements on an engine and on nodes, and compares their responses packet by packet. Not
 * thread-safe.
 */
final class ResponseComparison {
    /** Matches statements whose responses differ by design: changes to session tracking, and a prepared KILL. */
    private static final Pattern MAY_DIFFER = Pattern.compile("(?i)^\\s*(SET\\b.*session_track_|KILL\\b)");

    private static final Pattern REFUSED_COUNT = Pattern.compile("^ERROR 1235 .* refuses (FOUND_ROWS|ROW_COUNT)");
    private static final Pattern REFUSED_WARNINGS =
            Pattern.compile("^ERROR 1235 .* refuses this query of the warnings");
    private static final String SHOW_WARNINGS = "SHOW WARNINGS";

    private final List<Server> servers;
    private final Pattern mayDiffer;
    private final List<String> differences = new ArrayList<>();
    private int statementCount;

    /** A server to compare, with its name for reports. */
    record Server(String name, int port) {}

    /** The protocol variant that the client uses. */
    enum Mode {
        /** The text protocol, with the capabilities of modern drivers. */
        TEXT(false, false),
        /** The text protocol, with the capabilities of old drivers. */
        OLD_TEXT(false, true),
        /** Prepared statements with binary rows. */
        PREPARED(true, false),
        OLD_PREPARED(true, true);

        private final boolean usesPreparedStatements;
        private final boolean legacyDriver;

        Mode(boolean usesPreparedStatements, boolean legacyDriver) {
            this.usesPreparedStatements = usesPreparedStatements;
            this.legacyDriver = legacyDriver;
        }

        boolean usesPreparedStatements() {
            return usesPreparedStatements;
        }

        ResponseRecorder connect(int port) throws IOException {
            Capabilities capabilities = ClientLoginConfig.DEFAULT_CAPABILITIES.with(
                    Capability.MULTI_STATEMENTS, Capability.MARIADB_EXTENDED_METADATA);
            return new ResponseRecorder(
                    port,
                    ProxyEngine.CLIENT,
                    legacyDriver
                            ? capabilities.without(Capability.DEPRECATE_EOF, Capability.SESSION_TRACK)
                            : capabilities);
        }
    }

    /**
     * Creates a comparison of {@code servers}.
     *
     * @param ignoredPatterns patterns of statements whose responses are not compared, in addition to those that the
     *     proxy changes by design
     * @param servers the servers to compare; the first one is the reference
     */
    ResponseComparison(List<String> ignoredPatterns, List<Server> servers) {
        this.servers = List.copyOf(servers);
        List<String> patterns = new ArrayList<>(ignoredPatterns);
        patterns.add(MAY_DIFFER.pattern());
        this.mayDiffer = Pattern.compile(String.join("|", patterns));
    }

    /** Executes all statements of {@code corpus} on each server in turn, and records the differences. */
    void run(Mode mode, Corpus corpus) throws Exception {
        List<List<List<String>>> responses = new ArrayList<>();
        for (Server server : servers) {
            responses.add(execute(server, mode, corpus));
        }
        statementCount += corpus.statements().size();
        compare(mode, corpus, responses);
    }

    /** Returns the number of statements executed on each server. */
    int statementCount() {
        return statementCount;
    }

    List<String> differences() {
        return differences;
    }

    /** Executes all statements of {@code corpus} in a new database and returns the responses. */
    private List<List<String>> execute(Server server, Mode mode, Corpus corpus) throws Exception {
        List<List<String>> responses = new ArrayList<>();
        try (ResponseRecorder session = mode.connect(server.port())) {
            for (String sql : List.of(
                    "DROP DATABASE IF EXISTS differential", "CREATE DATABASE differential", "USE differential")) {
                session.query(sql);
            }
            for (ResponseRecorder.SqlRequest statement : corpus.statements()) {
                List<String> response = new ArrayList<>(
                        mode.usesPreparedStatements && !corpus.textOnly()
                                ? session.executePrepared(statement)
                                : session.query(statement.sql()));
                if (session.hasWarnings()) {
                    response.add(SHOW_WARNINGS);
                    response.addAll(session.query(SHOW_WARNINGS));
                }
                responses.add(response);
            }
        } catch (AssertionError e) {
            throw new AssertionError(
                    server.name() + " failed at " + corpus.statements().get(responses.size()), e);
        }
        return responses;
    }

    private void compare(Mode mode, Corpus corpus, List<List<List<String>>> responses) {
        for (int i = 0; i < corpus.statements().size(); i++) {
            List<String> expected = responses.get(0).get(i);
            boolean followsWarnings = i > 0 && responses.get(0).get(i - 1).contains(SHOW_WARNINGS);
            for (int server = 1; server < servers.size(); server++) {
                List<String> actual = responses.get(server).get(i);
                if (!actual.equals(expected)
                        && !isPermittedRefusal(actual, followsWarnings)
                        && !mayDiffer.matcher(corpus.statements().get(i).sql()).find()) {
                    differences.add(mode + " " + corpus.name() + ", "
                            + servers.get(server).name() + ": "
                            + corpus.statements().get(i) + "\n" + describeDifference(expected, actual));
                }
            }
        }
    }

    /** A node may refuse a question about counts, or about warnings that are older than the previous statement. */
    private static boolean isPermittedRefusal(List<String> response, boolean followsWarnings) {
        return response.stream().anyMatch(REFUSED_COUNT.asPredicate())
                || (!followsWarnings && response.stream().anyMatch(REFUSED_WARNINGS.asPredicate()));
    }

    private static String describeDifference(List<String> expected, List<String> actual) {
        int index = 0;
        while (index < expected.size()
                && index < actual.size()
                && expected.get(index).equals(actual.get(index))) {
            index++;
        }
        return "  packet " + index + " of the engine: "
                + (index < expected.size() ? expected.get(index) : "nothing more") + "\n" + "  packet " + index
                + " of the node:   " + (index < actual.size() ? actual.get(index) : "nothing more") + "\n";
    }
}
