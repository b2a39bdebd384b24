package io.shareddb.proxy.postgresql.admin;

import io.shareddb.log.io.BulkInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import javax.net.SocketFactory;
import org.postgresql.PGProperty;

/** Creates sockets whose input passes a {@link ResponseMeter}. Public only for the JDBC driver's reflection. */
public final class MeteredSocketFactory extends SocketFactory {
    private final ResponseMeter meter;

    /** Creates a factory from the properties of a connection. */
    public MeteredSocketFactory(Properties properties) {
        meter = (ResponseMeter) Objects.requireNonNull(properties.get(ResponseMeter.class.getName()));
    }

    /** Makes the connection with these properties use {@code meter}. */
    static void install(Properties properties, ResponseMeter meter) {
        PGProperty.SOCKET_FACTORY.set(properties, MeteredSocketFactory.class.getName());
        properties.putAll(Map.of(ResponseMeter.class.getName(), meter));
    }

    @Override
    public Socket createSocket() {
        return new Socket() {
            @Override
            public InputStream getInputStream() throws IOException {
                InputStream in = super.getInputStream();
                return new BulkInputStream() {
                    @Override
                    protected int readBulk(byte[] bytes, int offset, int length) throws IOException {
                        int count = in.read(bytes, offset, length);
                        meter.inspect(bytes, offset, count);
                        return count;
                    }
                };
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
