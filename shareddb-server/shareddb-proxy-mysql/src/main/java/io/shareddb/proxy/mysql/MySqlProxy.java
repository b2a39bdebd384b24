package io.shareddb.proxy.mysql;

import io.netty.handler.ssl.SslContext;
import io.shareddb.engine.Credentials;
import io.shareddb.proxy.config.AddressAllowList;
import io.shareddb.proxy.config.ClientTls;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.mysql.auth.Accounts;
import io.shareddb.proxy.mysql.cluster.SingleEngine;
import io.shareddb.proxy.mysql.listener.StatementListener;
import io.shareddb.proxy.mysql.node.MySqlEndpoint;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A proxy in this process, in front of one existing MariaDB or MySQL server. Thread-safe.
 *
 * <pre>{@code
 * try (MySqlProxy proxy = MySqlProxy.builder().server("db.example.org", 3306).account("app", "secret").start()) {
 *     int port = proxy.port();
 * }
 * }</pre>
 *
 * <p>This is the proxy of a cluster node, so it too refuses statements that control replication or stop the server.
 * It also rewrites or refuses schema changes whose result could differ between nodes, after the listener has seen them.
 */
public final class MySqlProxy implements AutoCloseable {
    private final MySqlEndpoint endpoint;

    private MySqlProxy(MySqlEndpoint endpoint) {
        this.endpoint = endpoint;
    }

    /** Returns a builder, which needs a {@linkplain Builder#server server} and an account. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns the TCP port on which the proxy accepts clients. */
    public int port() {
        return endpoint.port();
    }

    /** Stops listening, waits up to three seconds for pending responses, and closes all connections. Idempotent. */
    @Override
    public void close() {
        endpoint.close();
    }

    /** Configures and starts a {@link MySqlProxy}. Not thread-safe. */
    public static final class Builder {
        private @Nullable String serverHost;
        private int serverPort;
        private @Nullable Credentials account;
        private String host = "127.0.0.1";
        private int port;
        private AddressAllowList clients = AddressAllowList.parse("127.0.0.0/8, ::1");
        private ClientTls tls = ClientTls.NONE;
        private Optional<StatementListener> listener = Optional.empty();

        private Builder() {}

        /** Sets the server's address. The proxy does not encrypt its connections to the server. */
        public Builder server(String host, int port) {
            serverHost = host;
            serverPort = port;
            return this;
        }

        /** Sets an account of the server. Clients log in to the proxy with this account, and with no other. */
        public Builder account(String user, String password) {
            account = new Credentials(user, password);
            return this;
        }

        /** Sets the proxy's own address. The default is {@code 127.0.0.1} and port 0, which selects a free port. */
        public Builder bind(String host, int port) {
            this.host = host;
            this.port = port;
            return this;
        }

        /**
         * Sets the addresses or blocks, such as {@code 10.0.0.0/8}, of all clients. The default is this machine.
         *
         * @throws IllegalArgumentException if an entry is neither
         */
        public Builder allowedClients(String... blocks) {
            clients = AddressAllowList.parse(String.join(",", blocks));
            return this;
        }

        /** Makes clients use TLS, with a server-side {@code context}. By default, the proxy offers no TLS. */
        public Builder requireTls(SslContext context) {
            tls = new ClientTls(context, true);
            return this;
        }

        /**
         * Sets the listener for all statements. It receives each text whole, so a command may then take a sixteenth of
         * the heap, and a longer one gets error 1153.
         */
        public Builder listener(StatementListener listener) {
            this.listener = Optional.of(listener);
            return this;
        }

        /**
         * Logs in to the server to find its product and version, and opens the proxy's port. Blocks for up to ten
         * seconds. The caller closes the proxy.
         *
         * @throws IOException if the login fails or the port is unavailable; the message names the address
         * @throws IllegalStateException if the server or the account is missing
         */
        public MySqlProxy start() throws IOException {
            if (serverHost == null || account == null) {
                throw new IllegalStateException("the proxy needs server(host, port) and account(user, password)");
            }
            SingleEngine engine = SingleEngine.probe(serverHost, serverPort, account, listener);
            ProxyConfig config =
                    ProxyConfig.of(host, port, clients).toBuilder().tls(tls).build();
            if (listener.isPresent()) {
                ProxyConfig.Limits limits = config.limits();
                long maxBytes =
                        Math.min(limits.maxPayloadBytes(), Runtime.getRuntime().maxMemory() / 16);
                config = config.toBuilder()
                        .limits(new ProxyConfig.Limits(
                                limits.maxConnections(), limits.maxPerAddress(), limits.maxUnauthenticated(), maxBytes))
                        .build();
            }
            return new MySqlProxy(MySqlEndpoint.start(config, engine, engine, Accounts.single(account)));
        }
    }
}
