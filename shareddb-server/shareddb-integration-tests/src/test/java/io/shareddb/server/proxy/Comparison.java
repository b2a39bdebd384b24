package io.shareddb.server.proxy;

import io.netty.channel.EventLoopGroup;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.handshake.ClientLoginConfig;
import io.shareddb.protocol.transport.EventLoops;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Executes the same statements on an engine and on nodes, and compares their responses packet by packet. Not
 * thread-safe.
 */
final class Comparison implements AutoCloseable {
    /** Matches statements whose responses differ by design: changes to session tracking, and a prepared KILL. */
    private static final Pattern MAY_DIFFER = Pattern.compile("(?i)^\\s*(SET\\b.*session_track_|KILL\\b)");

    private final EventLoopGroup loops = EventLoops.start(1, "test");
    private final List<Server> servers;
    private final Pattern mayDiffer;
    private final List<String> differences = new ArrayList<>();
    private int statements;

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

        private final boolean prepares;
        private final boolean old;

        Mode(boolean prepares, boolean old) {
            this.prepares = prepares;
            this.old = old;
        }

        boolean prepares() {
            return prepares;
        }

        ClientLoginConfig login() {
            Capabilities wanted = ClientLoginConfig.DEFAULT_CAPABILITIES.with(
                    Capability.MULTI_STATEMENTS, Capability.MARIADB_EXTENDED_METADATA);
            return ClientLoginConfig.of(ProxyEngine.CLIENT.user(), ProxyEngine.CLIENT.password())
                    .withRequestPublicKey(true)
                    .withCapabilities(
                            old ? wanted.without(Capability.DEPRECATE_EOF, Capability.SESSION_TRACK) : wanted);
        }
    }

    /**
     * Creates a comparison of {@code servers}.
     *
     * @param others patterns of statements whose responses are not compared, in addition to those that the proxy
     *     changes by design
     * @param servers the servers to compare; the first one is the reference
     */
    Comparison(List<String> others, List<Server> servers) {
        this.servers = List.copyOf(servers);
        List<String> all = new ArrayList<>(others);
        all.add(MAY_DIFFER.pattern());
        this.mayDiffer = Pattern.compile(String.join("|", all));
    }

    /** Executes all statements of {@code part} on each server in turn, and records the differences. */
    void run(Mode mode, Corpus part) throws Exception {
        List<List<List<String>>> answers = new ArrayList<>();
        for (Server server : servers) {
            answers.add(answers(server, mode, part));
        }
        statements += part.statements().size();
        compare(mode, part, answers);
    }

    /** Returns the number of statements executed on each server. */
    int statements() {
        return statements;
    }

    List<String> differences() {
        return differences;
    }

    /** Executes all statements of {@code part} in a new database and returns the responses. */
    private List<List<String>> answers(Server server, Mode mode, Corpus part) throws Exception {
        List<List<String>> answers = new ArrayList<>();
        try (WireSession session = WireSession.open(loops, server.port(), mode.login())) {
            for (String sql : List.of(
                    "DROP DATABASE IF EXISTS differential", "CREATE DATABASE differential", "USE differential")) {
                session.query(sql);
            }
            for (WireSession.Sent sent : part.statements()) {
                List<String> answer = new ArrayList<>(
                        mode.prepares && !part.textOnly() ? session.prepared(sent) : session.query(sent.sql()));
                if (session.hasWarnings()) {
                    answer.addAll(session.query("SHOW WARNINGS"));
                }
                answers.add(answer);
            }
        }
        return answers;
    }

    private void compare(Mode mode, Corpus part, List<List<List<String>>> answers) {
        for (int i = 0; i < part.statements().size(); i++) {
            List<String> expected = answers.get(0).get(i);
            for (int server = 1; server < servers.size(); server++) {
                List<String> found = answers.get(server).get(i);
                if (!found.equals(expected)
                        && !mayDiffer.matcher(part.statements().get(i).sql()).find()) {
                    differences.add(mode + " " + part.name() + ", "
                            + servers.get(server).name() + ": "
                            + part.statements().get(i) + "\n" + difference(expected, found));
                }
            }
        }
    }

    private static String difference(List<String> expected, List<String> found) {
        int at = 0;
        while (at < expected.size() && at < found.size() && expected.get(at).equals(found.get(at))) {
            at++;
        }
        return "  packet " + at + " of the engine: " + (at < expected.size() ? expected.get(at) : "nothing more") + "\n"
                + "  packet " + at + " of the node:   " + (at < found.size() ? found.get(at) : "nothing more") + "\n";
    }

    @Override
    public void close() {
        loops.shutdownGracefully().syncUninterruptibly();
    }
}
