package io.shareddb.node.tls;

import io.shareddb.api.admin.access.AeadCipher;
import io.shareddb.cluster.member.ClusterSecret;
import io.shareddb.cluster.member.ClusterSecret.Purpose;
import io.shareddb.cluster.member.StateStore;
import io.shareddb.cluster.secret.SecretState;
import io.shareddb.cluster.secret.SecretState.Stage;
import io.shareddb.log.tls.NodeTls;
import io.shareddb.node.config.internal.NodeConfig;
import io.shareddb.node.config.internal.Secret;
import io.shareddb.node.config.internal.TrustConfig;
import io.shareddb.node.layout.ClusterSecretFile;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The credentials with which nodes authenticate each other, and all keys that derive from the cluster secret. They
 * follow each stage of a rotation. Thread-safe, but calls of {@link #reload} and {@link #enter} must not overlap.
 */
public final class NodeTrust {
    private static final Logger log = LoggerFactory.getLogger(NodeTrust.class);
    private static final String DOCUMENT_NAME = "secret-fingerprint";

    private final String clusterName;
    private final Optional<StateStore> store;
    private final Optional<NodeTls> tls;
    private volatile Keyring keyring;
    private volatile List<String> engineSecrets = List.of();
    private TrustConfig lastRead;
    private Keyring lastDerived; // Saves the slow derivation while refused files stay in place.

    /** The secrets of one configuration, and the stage of their rotation. */
    private record Keyring(
            TrustConfig source, ClusterSecret current, Optional<ClusterSecret> previous, SecretState state) {
        /** Returns the keyring of a node that has never had other secrets. */
        static Keyring derive(TrustConfig source, String clusterName) {
            ClusterSecret current =
                    new ClusterSecret(source.secret().orElseThrow().value(), clusterName);
            Optional<ClusterSecret> previous =
                    source.previous().map(Secret::value).map(text -> new ClusterSecret(text, clusterName));
            SecretState state = SecretState.single(fingerprint(current))
                    .withSecrets(
                            fingerprint(current),
                            previous.map(NodeTrust::fingerprint).orElse(null));
            return new Keyring(source, current, previous, state);
        }

        /** Returns the keyring of a node that gets these secrets in the state {@code before}. */
        Keyring after(SecretState before) {
            return withState(before.withSecrets(state.current(), state.previous()));
        }

        Keyring withState(SecretState newState) {
            return new Keyring(source, current, previous, newState);
        }

        Optional<ClusterSecret> acceptedPrevious() {
            return previous.filter(_ -> state.stage().acceptsPrevious());
        }

        /** Returns the keys of all accepted secrets, beginning with the one in use. */
        List<byte[]> keys(Purpose purpose) {
            List<byte[]> keys = Stream.concat(Stream.of(current), acceptedPrevious().stream())
                    .map(secret -> secret.key(purpose))
                    .toList();
            return state.stage() == Stage.INTRODUCED ? keys.reversed() : keys;
        }

        List<String> peerKeys() {
            return keys(Purpose.PEER_LOGIN).stream()
                    .map(HexFormat.of()::formatHex)
                    .toList();
        }
    }

    /**
     * The stored state, which contains no secret.
     *
     * @param fingerprint the secret in use
     * @param state the whole state, or null in the document of an earlier version
     */
    private record Document(String fingerprint, @Nullable SecretState state) {
        SecretState toState() {
            return state == null ? SecretState.single(fingerprint) : state;
        }
    }

    private NodeTrust(NodeConfig config, Optional<StateStore> store) throws IOException {
        this.clusterName = config.cluster().name();
        this.store = store;
        TrustConfig trust = config.trust();
        if (trust.secret().isEmpty()) {
            ClusterSecretFile.findOrCreate(config.dataDirectory());
            trust = trust.reread();
        }
        Optional<SecretState> stored = store.flatMap(
                        documents -> documents.readRecord(DOCUMENT_NAME, Document.class, "delete this file"))
                .map(Document::toState);
        lastRead = trust;
        lastDerived = Keyring.derive(trust, clusterName);
        keyring = stored.map(lastDerived::after).orElse(lastDerived);
        tls = createTls(config, keyring);
        if (keyring.state().stage().acceptsPrevious()) {
            updateTls(keyring);
        }
        if (!stored.equals(Optional.of(keyring.state()))) {
            save(keyring.state());
        }
    }

    /**
     * Creates the credentials of a node, which continues any rotation that {@code store} records. A standalone node
     * without a secret generates one. Takes a few hundred milliseconds.
     *
     * @throws IOException if a configured certificate is unusable (the message names the file), or if the secret cannot
     *     be stored
     */
    public static NodeTrust open(NodeConfig config, StateStore store) throws IOException {
        return new NodeTrust(config, Optional.of(store));
    }

    /** Creates credentials like {@link #open}, for a command that contacts the nodes. */
    public static NodeTrust of(NodeConfig config) throws IOException {
        return new NodeTrust(config, Optional.empty());
    }

    private static Optional<NodeTls> createTls(NodeConfig config, Keyring keyring) throws IOException {
        if (!config.trust().tls()) {
            log.warn(
                    "{} trusts every connection to its port {} as a node, because CLUSTER_TLS=off",
                    config.nodeName(),
                    config.ports().cluster());
            return Optional.empty();
        }
        if (config.trust().files().isPresent()) {
            TrustConfig.PemFiles files = config.trust().files().get();
            return Optional.of(NodeTls.ofFiles(files.certificate(), files.key(), files.authorities()));
        }
        byte[] key = keyring.current().key(Purpose.NODE_AUTHORITY);
        return Optional.of(NodeTls.ofSecret(config.nodeName(), key, Optional.empty()));
    }

    /** Returns a string that identifies a secret without revealing any key. */
    private static String fingerprint(ClusterSecret secret) {
        return HexFormat.of().formatHex(secret.key(Purpose.FINGERPRINT), 0, 8);
    }

    /** Returns the TLS setup for connections between nodes. If it is empty, every connection is trusted as a node. */
    public Optional<NodeTls> tls() {
        return tls;
    }

    /** Lets {@code watcher} renew {@link #tls} from the files that {@code config} names, if there are any. */
    public void watch(NodeConfig config, CertificateWatcher watcher) {
        Optional<TrustConfig.PemFiles> files = config.trust().files();
        if (tls.isPresent() && files.isPresent()) {
            watcher.add(new NodeCertificate(tls.get(), files.get()));
        }
    }

    public SecretState state() {
        return keyring.state().withEngine(engineSecrets);
    }

    /**
     * Loads the files of the secrets if they have changed. An administrator writes one file after the other, so two
     * calls must have found the same content.
     *
     * @throws IOException if the files are unusable or lack a secret that is still needed; the secrets then remain
     */
    public void reload() throws IOException {
        Keyring loaded = keyring;
        TrustConfig found = loaded.source().reread();
        boolean isStable = found.equals(lastRead);
        lastRead = found;
        if (isStable && !found.equals(loaded.source())) {
            if (!found.equals(lastDerived.source())) {
                lastDerived = Keyring.derive(found, clusterName);
            }
            Keyring next = lastDerived.after(loaded.state());
            if (!loaded.state().canChangeTo(next.state())) {
                throw new IOException("the old secret is still needed, so put it in "
                        + found.previousFile().map(String::valueOf).orElse("CLUSTER_SECRET_PREVIOUS"));
            }
            use(next);
        }
    }

    /** Moves to another stage of the rotation, which a restart keeps. */
    public void enter(Stage stage) {
        Keyring loaded = keyring;
        use(loaded.withState(loaded.state().withStage(stage)));
    }

    private void use(Keyring next) {
        save(next.state());
        updateTls(next);
        keyring = next;
    }

    private void save(SecretState state) {
        store.ifPresent(documents -> documents.writeRecord(DOCUMENT_NAME, new Document(state.inUse(), state)));
    }

    private void updateTls(Keyring next) {
        if (tls.isPresent() && next.source().files().isEmpty()) {
            tls.get()
                    .useSecrets(
                            next.current().key(Purpose.NODE_AUTHORITY),
                            next.acceptedPrevious().map(secret -> secret.key(Purpose.NODE_AUTHORITY)),
                            next.state().stage().isRotating());
        }
    }

    /** Returns the keys that proxies and engines share across the cluster, beginning with the one in use. */
    public List<String> peerKeys() {
        return keyring.peerKeys();
    }

    /** Returns the {@link #peerKeys} for an engine that is starting, and records that it keeps them while it runs. */
    public List<String> peerKeysForEngine() {
        Keyring loaded = keyring;
        engineSecrets = loaded.state().operatorSecrets();
        return loaded.peerKeys();
    }

    /** Returns a cipher whose output only nodes of this cluster can decrypt. */
    public AeadCipher sealer(Purpose purpose) {
        return new AeadCipher(() -> keyring.keys(purpose));
    }
}
