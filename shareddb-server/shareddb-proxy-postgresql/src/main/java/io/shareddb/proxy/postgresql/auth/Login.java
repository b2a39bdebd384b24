package io.shareddb.proxy.postgresql.auth;

import io.netty.util.NetUtil;
import io.shareddb.engine.postgresql.server.PostgresServer;
import io.shareddb.engine.postgresql.wire.ErrorResponse;
import io.shareddb.proxy.WireProtocol;
import io.shareddb.proxy.config.Consistency;
import io.shareddb.proxy.postgresql.link.FatalException;
import io.shareddb.proxy.postgresql.link.ProxyErrors;
import io.shareddb.proxy.postgresql.sql.Refusals;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The parameters of a startup message, with the content of {@code options} resolved.
 *
 * @param settings the settings for the engine
 * @param attributes the parameters named {@code shareddb_*}, which are meant for the proxy; never logged
 */
public record Login(String user, String database, Map<String, String> settings, Map<String, String> attributes) {
    /** The prefix of the names of protocol extensions. The proxy supports none. */
    public static final String EXTENSION_PREFIX = "_pq_.";

    /** The setting with which a client asks for a session on its own node. */
    public static final String READ_ONLY = "default_transaction_read_only";

    /** The attribute with which the management API logs in without a password. It counts only with the API's key. */
    public static final String TRUSTED = "shareddb_api_trusted";

    private static final String ATTRIBUTE_PREFIX = "shareddb_";
    private static final String PEER_ROLE = ATTRIBUTE_PREFIX + "role";
    private static final String PEER_LOOKUP = ATTRIBUTE_PREFIX + "lookup";
    private static final String PEER_API = ATTRIBUTE_PREFIX + "for_api";
    private static final String PEER_LEVEL = ATTRIBUTE_PREFIX + "default_level";
    private static final String REPLICATION = ATTRIBUTE_PREFIX + "replication";
    private static final String CLIENT_ADDRESS = "shareddb.client_address";
    private static final String CLIENT_PORT = "shareddb.client_port";
    private static final String LOGICAL = "database";
    private static final int MAX_NAME_LENGTH = 63;
    private static final int MAX_PARAMETERS = 100;
    private static final Set<String> NOT_SETTINGS = Set.of("", "user", "database", "options", "replication");
    private static final Pattern TRUE = Pattern.compile("(?i)on|1|t|tr|tru|true|y|ye|yes");
    private static final Set<String> FALSE = Set.of("false", "off", "no", "0");

    /**
     * Checks and resolves the parameters of a startup message.
     *
     * @throws FatalException if a parameter is invalid or refused
     */
    public static Login of(Map<String, String> parameters) {
        String user = truncate(parameters.getOrDefault("user", ""));
        String database = truncate(parameters.getOrDefault("database", ""));
        if (user.isEmpty()) {
            throw new FatalException(ProxyErrors.loginRefused("the startup message names no user"));
        }
        String replication = parameters.getOrDefault("replication", "false");
        if (!FALSE.contains(replication) && !replication.equals(LOGICAL)) {
            throw new FatalException(Refusals.refuse(
                    "physical replication connections", "they could receive or acknowledge WAL that no quorum has"));
        }
        Login login = new Login(user, database.isEmpty() ? user : database, new LinkedHashMap<>(), new HashMap<>());
        if (replication.equals(LOGICAL)) {
            login.attributes.put(REPLICATION, "");
        }
        login.addOptions(parameters.getOrDefault("options", ""));
        parameters.forEach((name, value) -> {
            if (!NOT_SETTINGS.contains(name) && !name.startsWith(EXTENSION_PREFIX)) {
                login.add(name, value);
            }
        });
        return login;
    }

    private static String truncate(String name) {
        return name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH));
    }

    private void addOptions(String options) {
        for (Iterator<String> words = split(options).iterator(); words.hasNext(); ) {
            String word = words.next();
            String option = word.equals("-c") && words.hasNext() ? word + words.next() : word;
            int equals = option.indexOf('=');
            if (equals < 0 || !(option.startsWith("-c") || option.startsWith("--"))) {
                throw invalid("options: " + option + " (expected: -c name=value)");
            }
            add(option.substring(2, equals).replace('-', '_'), option.substring(equals + 1));
        }
    }

    private static List<String> split(String options) {
        List<String> words = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        boolean escaped = false;
        for (int i = 0; i < options.length(); i++) {
            char c = options.charAt(i);
            if (!escaped && c <= ' ') {
                words.add(word.toString());
                word.setLength(0);
            } else if (escaped || c != '\\') {
                word.append(c);
            }
            escaped = !escaped && c == '\\';
        }
        words.add(word.toString());
        words.removeIf(String::isEmpty);
        return words;
    }

    private void add(String givenName, String value) {
        String name = givenName.toLowerCase(Locale.ROOT);
        // The engine trusts the proxy, so a setting must never turn into another parameter of its startup message.
        if (NOT_SETTINGS.contains(name) || name.startsWith(EXTENSION_PREFIX)) {
            throw invalid("\"" + givenName + "\" is not a setting");
        }
        if (settings.size() + attributes.size() >= MAX_PARAMETERS) {
            throw invalid("the startup message has more than " + MAX_PARAMETERS + " settings");
        }
        ErrorResponse refusal = Refusals.ofSetting(name, value);
        if (refusal != null) {
            throw new FatalException(refusal);
        }
        (name.startsWith(ATTRIBUTE_PREFIX) ? attributes : settings).put(name, value);
    }

    private static FatalException invalid(String message) {
        return new FatalException(ErrorResponse.fatal("42601", message));
    }

    /** Returns a copy with both addresses, and with those {@code defaults} that the client has not replaced. */
    public Login complete(InetSocketAddress client, InetSocketAddress server, Map<String, String> defaults) {
        Map<String, String> all = new LinkedHashMap<>(defaults);
        all.putAll(settings);
        all.put(CLIENT_ADDRESS, NetUtil.toAddressString(client.getAddress()));
        all.put(CLIENT_PORT, Integer.toString(client.getPort()));
        all.put("shareddb.client_dialed_address", NetUtil.toAddressString(server.getAddress()));
        all.put("shareddb.client_dialed_port", Integer.toString(server.getPort()));
        return new Login(user, database, all, attributes);
    }

    /** Returns the client's host and port from {@link #complete}, also if a peer has forwarded the login. */
    public String clientAddress() {
        return NetUtil.toSocketAddressString(clientHost(), clientPort());
    }

    public String clientHost() {
        return settings.getOrDefault(CLIENT_ADDRESS, "");
    }

    public int clientPort() {
        return Integer.parseInt(settings.getOrDefault(CLIENT_PORT, "0"));
    }

    /** Returns whether the session starts with {@value #READ_ONLY}. */
    public boolean isReadOnly() {
        return TRUE.matcher(settings.getOrDefault(READ_ONLY, "")).matches();
    }

    /** Returns whether the client wants a connection for logical replication. */
    public boolean isReplication() {
        return attributes.containsKey(REPLICATION);
    }

    /** Returns the parameters with which the proxy logs in to its engine. */
    public Map<String, String> forEngine() {
        Map<String, String> parameters = new LinkedHashMap<>(settings);
        parameters.put(Refusals.SYNCHRONOUS_COMMIT, "on"); // Also overrides the defaults of roles and databases.
        // SHOW fails for a custom setting without a value. The node's level can change while the session lasts.
        parameters.putIfAbsent(Refusals.CONSISTENCY, "default");
        parameters.put("user", user);
        parameters.put("database", database);
        if (isReplication()) {
            parameters.put("replication", LOGICAL);
            parameters.putIfAbsent("wal_sender_timeout", "60s");
            // Neither the client nor the default of its role may make the connection a synchronous standby.
            parameters.merge(
                    "application_name",
                    "",
                    (name, none) -> name.equalsIgnoreCase(PostgresServer.QUORUM_APPLICATION) ? none : name);
        }
        return parameters;
    }

    /**
     * Returns the parameters with which the proxy logs in to the leader's proxy on behalf of this login.
     *
     * @param api whether the login belongs to the management API
     */
    public Map<String, String> forPeer(boolean api) {
        Map<String, String> parameters = forEngine();
        parameters.put("user", WireProtocol.PEER_USER);
        parameters.put(PEER_ROLE, user);
        if (api) {
            parameters.put(PEER_API, "");
        }
        return parameters;
    }

    /** Like {@link #forPeer(boolean)}, and asks the leader to check the reads, by default at {@code defaultLevel}. */
    public Map<String, String> forPeer(boolean api, Consistency defaultLevel) {
        Map<String, String> parameters = forPeer(api);
        parameters.put(PEER_LEVEL, defaultLevel.text());
        return parameters;
    }

    /** Returns the default level of the peer that has forwarded this login; empty if the peer checks reads itself. */
    public Optional<Consistency> peerLevel() {
        return Optional.ofNullable(attributes.get(PEER_LEVEL)).flatMap(Consistency::of);
    }

    /** Returns whether a peer has forwarded this login for its management API. */
    public boolean isForPeerApi() {
        return attributes.containsKey(PEER_API);
    }

    /** Returns the parameters with which the proxy asks the leader's proxy for this login's role. */
    public Map<String, String> forLookup() {
        return Map.of("user", WireProtocol.PEER_USER, "database", database, PEER_ROLE, user, PEER_LOOKUP, "");
    }

    /** Returns whether a peer wants only the role of the {@link #forwarded} login, and no session. */
    public boolean isLookup() {
        return attributes.containsKey(PEER_LOOKUP);
    }

    /** Returns the login on whose behalf a peer connects; empty for a control connection. */
    public Optional<Login> forwarded() {
        return Optional.ofNullable(attributes.get(PEER_ROLE))
                .map(role -> new Login(role, database, settings, attributes));
    }

    @Override
    public String toString() {
        return user + "@" + database;
    }
}
