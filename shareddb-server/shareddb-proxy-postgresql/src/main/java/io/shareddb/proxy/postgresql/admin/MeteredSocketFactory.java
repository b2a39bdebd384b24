package io.shareddb.proxy.postgresql.admin;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import javax.net.SocketFactory;
import org.postgresql.PGProperty;

/** Creates sockets that have {@link MeteredStreams}. Public only for the JDBC driver's reflection. */
public final class MeteredSocketFactory extends SocketFactory {
    private final MeteredStreams streams;

    /** Creates a factory from the properties of a connection. */
    public MeteredSocketFactory(Properties properties) {
        streams = (MeteredStreams) Objects.requireNonNull(properties.get(MeteredStreams.class.getName()));
    }

    /** Makes the connection with these properties use {@code streams}. */
    static void install(Properties properties, MeteredStreams streams) {
        PGProperty.SOCKET_FACTORY.set(properties, MeteredSocketFactory.class.getName());
        properties.putAll(Map.of(MeteredStreams.class.getName(), streams));
    }

    @Override
    public Socket createSocket() {
        return new Socket() {
            @Override
            public InputStream getInputStream() throws IOException {
                return streams.input(super.getInputStream());
            }

            @Override
            public OutputStream getOutputStream() throws IOException {
                return streams.output(super.getOutputStream());
            }
        };
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        Socket socket = createSocket();
        socket.connect(new InetSocketAddress(host, port));
        return socket;
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return createSocket(InetAddress.getByName(host), port);
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress localHost, int localPort) throws IOException {
        return createSocket(host, port);
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress localHost, int localPort) throws IOException {
        return createSocket(host, port);
    }
}
