package io.shareddb.launcher.client;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateException;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** Explains why a request got no response. The HTTP client of the JDK often reports the reason only as a cause. */
final class ConnectionErrors {
    private ConnectionErrors() {}

    /** Returns the reason and, where one is known, the remedy. */
    static String describe(NodeAddress node, ApiRequest request, IOException failure) {
        String cannotConnect = "cannot connect to " + node + ": ";
        if (isCausedBy(failure, UnresolvedAddressException.class) || isCausedBy(failure, UnknownHostException.class)) {
            return cannotConnect + "the host name " + URI.create(node.url()).getHost() + " is unknown.";
        }
        if (failure instanceof HttpConnectTimeoutException) {
            return cannotConnect + "the connection timed out. Check the address and the firewall.";
        }
        if (failure instanceof HttpTimeoutException) {
            return node + " did not respond within " + request.timeout().toSeconds() + " s.";
        }
        if (isCausedBy(failure, CertificateException.class)) {
            return cannotConnect
                    + "its certificate is not trusted, has expired or is for another host. If the node uses"
                    + " its self-signed certificate, copy DATA_DIR/client.crt from the node and add --ca"
                    + " FILE. For a private certificate authority, give its certificate with --ca.";
        }
        if (failure instanceof SSLException) {
            return cannotConnect + "the TLS handshake failed. Check that the port is the ADMIN_PORT of a node, and that"
                    + " ADMIN_TLS is not off.";
        }
        if (isCausedBy(failure, NoRouteToHostException.class)) {
            return cannotConnect + "there is no route to the host.";
        }
        if (failure instanceof ConnectException) {
            String reason = Objects.requireNonNullElse(failure.getMessage(), "Connection refused");
            return cannotConnect + reason + ". Check that the node is running, or select another node with --url.";
        }
        return "the connection to " + node + " closed before the response was complete.";
    }

    private static boolean isCausedBy(Throwable failure, Class<? extends Throwable> type) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).anyMatch(type::isInstance);
    }
}
