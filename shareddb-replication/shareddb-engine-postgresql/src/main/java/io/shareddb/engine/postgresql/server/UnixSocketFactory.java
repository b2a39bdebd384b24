package io.shareddb.engine.postgresql.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import javax.net.SocketFactory;
import org.postgresql.ds.PGSimpleDataSource;

/** Connects the JDBC driver to a Unix domain socket. The driver creates instances by reflection. Thread-safe. */
public final class UnixSocketFactory extends SocketFactory {
    private final Path path;

    public UnixSocketFactory(String path) {
        this.path = Path.of(path);
    }

    /** Returns a source of unpooled connections of {@link PostgresServer#OPERATOR_ROLE}, without a read timeout. */
    public static PGSimpleDataSource operatorDataSource(Path socket, String database) {
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setSocketFactory(UnixSocketFactory.class.getName());
        source.setSocketFactoryArg(socket.toString());
        source.setSslMode("disable");
        source.setGssEncMode("disable");
        source.setUser(PostgresServer.OPERATOR_ROLE);
        source.setDatabaseName(database);
        source.setApplicationName("shareddb");
        // The owner of a database could otherwise make a superuser call its functions.
        source.setOptions("-c search_path=pg_catalog -c statement_timeout=0 -c idle_session_timeout=0"
                + " -c synchronous_commit=on -c default_transaction_read_only=off"
                + " -c default_transaction_isolation=read\\ committed");
        return source;
    }

    @Override
    public Socket createSocket() throws IOException {
        return UnixSocket.connect(path);
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return createSocket();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress localHost, int localPort) throws IOException {
        return createSocket();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        return createSocket();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress localHost, int localPort) throws IOException {
        return createSocket();
    }
}
