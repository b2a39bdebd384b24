package io.shareddb.api.http;

import io.shareddb.log.tls.NodeTls;
import io.shareddb.log.tls.RefusalLog;
import java.security.KeyManagementException;
import java.security.SecureRandom;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the TLS engines of a server that accepts only nodes, and logs each rejected peer with the reason.
 * Thread-safe.
 */
final class LoggingSslContext extends SSLContext {
    /** Creates a context. {@code nodeName} is the name of this node in log messages. */
    LoggingSslContext(NodeTls tls, String nodeName) {
        super(new Spi(tls, nodeName), tls.context().getProvider(), tls.context().getProtocol());
    }

    private static final class Spi extends SSLContextSpi {
        private static final Logger log = LoggerFactory.getLogger(LoggingSslContext.class);

        private final NodeTls tls;
        private final String nodeName;
        private final RefusalLog refusals = new RefusalLog(log, System::nanoTime);

        Spi(NodeTls tls, String nodeName) {
            this.tls = tls;
            this.nodeName = nodeName;
        }

        @Override
        protected SSLEngine engineCreateSSLEngine(String host, int port) {
            return new ReportingSslEngine(
                    tls.newServerEngine(),
                    host,
                    port,
                    failure -> tls.explain(failure).ifPresent(reason -> logRejection(host, port, reason)),
                    () -> logRejection(host, port, tls.explainClosedHandshake()));
        }

        private void logRejection(String host, int port, String reason) {
            refusals.warn(nodeName, host, "a peer at " + host + ":" + port, reason);
        }

        @Override
        protected SSLEngine engineCreateSSLEngine() {
            return engineCreateSSLEngine("", 0);
        }

        @Override
        protected SSLSessionContext engineGetServerSessionContext() {
            return tls.context().getServerSessionContext();
        }

        @Override
        protected SSLSessionContext engineGetClientSessionContext() {
            return tls.context().getClientSessionContext();
        }

        @Override
        protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random)
                throws KeyManagementException {
            throw new KeyManagementException("the context is already initialized");
        }

        @Override
        protected SSLSocketFactory engineGetSocketFactory() {
            throw new UnsupportedOperationException("engines only");
        }

        @Override
        protected SSLServerSocketFactory engineGetServerSocketFactory() {
            throw new UnsupportedOperationException("engines only");
        }
    }
}
