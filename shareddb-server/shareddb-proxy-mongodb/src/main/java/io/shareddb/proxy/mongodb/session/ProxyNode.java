package io.shareddb.proxy.mongodb.session;

import io.shareddb.engine.mongodb.process.KeyFile;
import io.shareddb.engine.mongodb.wire.Message;
import io.shareddb.log.NodeId;
import io.shareddb.proxy.ProxyHost;
import io.shareddb.proxy.WireProtocol;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.core.FailedLogins;
import io.shareddb.proxy.core.NodeMemory;
import io.shareddb.proxy.endpoint.Admission;
import io.shareddb.proxy.endpoint.ManagedSession;
import io.shareddb.proxy.endpoint.SessionTable;
import io.shareddb.proxy.mongodb.auth.LocalEngine;
import io.shareddb.proxy.stats.ProxyMetrics;
import io.shareddb.proxy.stats.StatementStatistics;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/** The services that all sessions of one proxy share. Thread-safe. */
public record ProxyNode(
        AtomicReference<ProxyConfig> currentConfig,
        WireProtocol.LoginPolicy logins,
        ProxyHost host,
        SessionTable<ManagedSession> sessions,
        LocalEngine engine,
        FailedLogins failedLogins,
        OpenTransactions transactions,
        NodeMemory memory,
        ProxyMetrics metrics,
        StatementStatistics statistics) {
    private static final int MAX_DIGESTS = 1_000;
    private static final int ONE_DOCUMENT_BYTES = 17 << 20;

    public static ProxyNode create(ProxyConfig config, WireProtocol.LoginPolicy logins, ProxyHost host) {
        AtomicReference<ProxyConfig> current = new AtomicReference<>(config);
        ProxyMetrics metrics = new ProxyMetrics(List.of());
        return new ProxyNode(
                current,
                logins,
                host,
                new SessionTable<>(new SecureRandom(), new Admission(current::get, metrics)),
                new LocalEngine(host),
                new FailedLogins(System::nanoTime),
                new OpenTransactions(),
                new NodeMemory(Runtime.getRuntime().maxMemory()),
                metrics,
                new StatementStatistics(
                        MAX_DIGESTS, (digest, escapes) -> oneCharacterPerByte(digest), System::currentTimeMillis));
    }

    private static String oneCharacterPerByte(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    public ProxyConfig config() {
        return Objects.requireNonNull(currentConfig.get());
    }

    /** Returns the present keys of the operators' own account, which change during a rotation of the secret. */
    public KeyFile keyFile() {
        return KeyFile.derive(logins.peerKeys().get());
    }

    /** Returns whether a client or a caller of the API may log in as {@code user}. */
    public boolean admits(String user) {
        return !user.equals(KeyFile.USER) && logins.admitsUser().test(user);
    }

    boolean isSelf(NodeId node) {
        return host.localId().equals(node);
    }

    /** Returns the size to which drivers split their batches. A small heap lowers it, but admits any one document. */
    int maxMessageBytes() {
        long affordable = Math.min(
                Message.MAX_BYTES,
                Math.max(ONE_DOCUMENT_BYTES, memory.commands().maxBytes()));
        return (int) Math.min(affordable, config().limits().maxPayloadBytes());
    }
}
