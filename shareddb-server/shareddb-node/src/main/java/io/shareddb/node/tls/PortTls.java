package io.shareddb.node.tls;

import io.shareddb.node.config.internal.AccessConfig.TlsConfig;
import io.shareddb.node.config.internal.NodeConfig;
import io.shareddb.node.layout.NodeLayout;
import io.shareddb.proxy.config.ClientTls;
import java.io.IOException;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * The TLS setup of the ports that clients and administrators use.
 *
 * @param client the settings of the client port
 * @param admin the context of the admin port; empty if the port serves only plain HTTP
 */
public record PortTls(ClientTls client, Optional<SSLContext> admin) {
    /** Loads or creates the node's certificate if a port needs it, and registers it with {@code watcher}. */
    public static PortTls of(NodeConfig config, CertificateWatcher watcher) throws IOException {
        TlsConfig tls = config.access().tls();
        boolean clientsUseTls = tls.mode() != TlsConfig.Mode.OFF;
        if (!clientsUseTls && (!tls.adminRequired() || config.ports().isLoopback())) {
            return new PortTls(ClientTls.NONE, Optional.empty());
        }
        ServerCertificate certificate = certificate(config);
        watcher.add(certificate);
        ClientTls client = clientsUseTls
                ? new ClientTls(certificate.context(), tls.mode() == TlsConfig.Mode.REQUIRE)
                : ClientTls.NONE;
        return new PortTls(client, tls.adminRequired() ? Optional.of(certificate.jdkContext()) : Optional.empty());
    }

    private static ServerCertificate certificate(NodeConfig config) throws IOException {
        var files = config.access().tls().files();
        if (files.isPresent()) {
            return ServerCertificate.fromFiles(
                    new CertificateFiles(files.get().certificate(), files.get().key()));
        }
        NodeLayout layout = new NodeLayout(config.dataDirectory());
        return ServerCertificate.selfSigned(
                new CertificateFiles(layout.clientCertificate(), layout.clientKey()),
                config.nodeName(),
                ServerCertificate.hosts(config.ports().advertiseHost()));
    }
}
