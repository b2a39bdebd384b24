package io.shareddb.engine.mysql.migration;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.catalog.Catalog;
import io.shareddb.engine.mysql.catalog.TableName;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.client.EngineErrors;
import io.shareddb.engine.mysql.flavor.EngineTls;
import io.shareddb.engine.spi.LiveImport.Endpoint;
import io.shareddb.protocol.auth.AuthenticationException;
import io.shareddb.protocol.handshake.ClientLoginConfig;
import io.shareddb.protocol.packet.SqlException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * A session on the source or on the cluster. A failure that a new session may overcome is an {@link IOException}, and
 * any other one is an {@link EngineException}. Not thread-safe, except for {@link #close}.
 */
class Server implements Catalog.TextQueries, AutoCloseable {
    /** The databases that an import leaves alone. */
    static final List<String> SYSTEM_DATABASES =
            List.of("mysql", "sys", "information_schema", "performance_schema", "shareddb", "shareddb_import");

    private static final String CONNECTION_EXCEPTION = "08"; // a class of SQLSTATEs
    private static final Set<Integer> RETRIED = Set.of(
            EngineErrors.OPTION_PREVENTS_STATEMENT,
            EngineErrors.QUERY_INTERRUPTED,
            EngineErrors.TABLE_DEFINITION_CHANGED,
            EngineErrors.MISSING_BINLOG_FORMAT);

    final BulkConnection connection;

    interface Call<T> {
        T run() throws IOException;
    }

    Server(Endpoint server) throws IOException {
        connection = call(() -> connect(server));
        execute("SET sql_mode='' /*!80017 , print_identified_with_as_hex=1, information_schema_stats_expiry=0 */");
    }

    /** Connects. Without an authority, TLS is the first choice only for another machine. */
    private static BulkConnection connect(Endpoint server) throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getByName(server.host()), server.port());
        ClientLoginConfig plain =
                ClientLoginConfig.of(server.account().user(), server.account().password());
        if (server.authority().isPresent()) {
            return BulkConnection.open(address, plain.withTls(verifying(server)));
        }
        boolean local = address.getAddress().isLoopbackAddress();
        try {
            return BulkConnection.open(address, local ? plain : plain.withTls(EngineTls.client()));
        } catch (EngineException first) { // A local server may require TLS, and a remote one may lack it.
            if (local || first.getCause() instanceof AuthenticationException) {
                try {
                    return BulkConnection.open(address, local ? plain.withTls(EngineTls.client()) : plain);
                } catch (EngineException second) {
                    throw second.getCause() instanceof SqlException ? second : first;
                }
            }
            throw first;
        }
    }

    private static SslContext verifying(Endpoint server) {
        SSLContext trust = server.authority().orElseThrow().context();
        return new JdkSslContext(
                trust, true, null, IdentityCipherSuiteFilter.INSTANCE, null, ClientAuth.NONE, null, false) {
            @Override
            protected SslHandler newHandler(ByteBufAllocator allocator, boolean startTls) {
                SSLEngine engine = newEngine(allocator, server.host(), server.port());
                SSLParameters parameters = engine.getSSLParameters();
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                engine.setSSLParameters(parameters);
                return new SslHandler(engine);
            }
        };
    }

    /** Runs {@code call}, and classifies its failure by the error's number and SQLSTATE. */
    static <T> T call(Call<T> call) throws IOException {
        try {
            return call.run();
        } catch (EngineException e) {
            int code = e.getCause() instanceof SqlException refusal
                    ? refusal.error().number()
                    : EngineErrors.code(e);
            boolean lost = e.getCause() instanceof SQLException failure
                    && String.valueOf(failure.getSQLState()).startsWith(CONNECTION_EXCEPTION);
            if (lost
                    || RETRIED.contains(code)
                    || EngineErrors.ENGINE_UNAVAILABLE.contains(code)
                    || EngineErrors.LOCK_CONFLICT.contains(code)) {
                throw new IOException(e.getMessage(), e);
            }
            throw e;
        }
    }

    final void execute(String sql) throws IOException {
        byte[] bytes = sql.getBytes(StandardCharsets.UTF_8);
        call(() -> connection.execute(new ByteArrayInputStream(bytes), bytes.length, sql));
    }

    @Override
    public final List<List<@Nullable String>> rows(String sql) throws IOException {
        return call(() -> connection.rows(sql));
    }

    /** Reads a table within a transaction, and then releases its metadata lock. */
    <T> T scan(TableName table, Call<T> scan) throws IOException {
        execute("SAVEPOINT scan");
        T result = call(scan);
        execute("ROLLBACK TO scan");
        return result;
    }

    final List<String> column(String sql) throws IOException {
        return rows(sql).stream().map(row -> String.valueOf(row.get(0))).toList();
    }

    final String value(String sql) throws IOException {
        return column(sql).get(0);
    }

    final Map<String, String> variables() throws IOException {
        return rows("SHOW GLOBAL VARIABLES").stream()
                .collect(Collectors.toMap(row -> String.valueOf(row.get(0)), row -> String.valueOf(row.get(1))));
    }

    final Catalog<IOException> catalog() {
        return Catalog.of(this).hiding(SYSTEM_DATABASES);
    }

    final List<Catalog.Program> events() throws IOException {
        return catalog().events().stream()
                .filter(event -> !SYSTEM_DATABASES.contains(event.database()))
                .toList();
    }

    @Override
    public void close() {
        connection.close();
    }
}
