package io.shareddb.node.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/** Presents the current certificate to clients. Open connections keep their certificate. Thread-safe. */
final class CurrentKeyManager extends X509ExtendedKeyManager {
    private volatile CertificateFiles.Content current;
    private volatile CertificateFiles.Content previous; // Used by handshakes that began before the last change.

    CurrentKeyManager(CertificateFiles.Content initial) {
        current = initial;
        previous = initial;
    }

    void set(CertificateFiles.Content next) {
        previous = current;
        current = next;
    }

    CertificateFiles.Content current() {
        return current;
    }

    private static String alias(CertificateFiles.Content content) {
        return content.certificate().getSerialNumber().toString(16);
    }

    private CertificateFiles.Content byAlias(String alias) {
        CertificateFiles.Content latest = current;
        return alias.equals(alias(latest)) ? latest : previous;
    }

    private boolean matchesKeyType(String keyType) {
        return keyType.equals(current.key().getAlgorithm());
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
            String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return matchesKeyType(keyType) ? alias(current) : null;
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return chooseEngineServerAlias(keyType, issuers, null);
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
        return matchesKeyType(keyType) ? new String[] {alias(current)} : null;
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return byAlias(alias).chain().toArray(new X509Certificate[0]);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return byAlias(alias).key();
    }

    @Override
    public @Nullable String chooseClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return null;
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
        return null;
    }
}
