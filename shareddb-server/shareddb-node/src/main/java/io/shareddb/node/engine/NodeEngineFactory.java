package io.shareddb.node.engine;

import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineProbeResult;
import io.shareddb.engine.PreviousOwner;
import io.shareddb.engine.mysql.external.EngineOwner;
import io.shareddb.engine.mysql.external.ExistingData;
import io.shareddb.engine.mysql.external.ExternalEngine;
import io.shareddb.engine.mysql.external.ExternalEngineConfig;
import io.shareddb.engine.mysql.external.OperatorPasswordFile;
import io.shareddb.engine.mysql.flavor.DataSourceFactory;
import io.shareddb.engine.mysql.flavor.MySqlFlavor;
import io.shareddb.engine.mysql.flavor.MySqlProcess;
import io.shareddb.engine.mysql.flavor.mariadb.MariaDbExternalDialect;
import io.shareddb.engine.mysql.flavor.mysql.MySqlExternalDialect;
import io.shareddb.engine.mysql.managed.EngineBinaries;
import io.shareddb.engine.mysql.managed.ManagedEngine;
import io.shareddb.engine.mysql.managed.ManagedEngineConfig;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.DurableFiles;
import io.shareddb.node.config.EngineConfig;
import io.shareddb.node.config.NodeConfig;
import io.shareddb.node.config.TlsConfig;
import io.shareddb.node.layout.NodeLayout;
import io.shareddb.node.tls.CertificateFiles;
import io.shareddb.node.tls.ServerCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the managed or external engine that the settings specify. Not thread-safe. */
public final class NodeEngineFactory {
    private static final Logger log = LoggerFactory.getLogger(NodeEngineFactory.class);
    private static final long RETRY_DELAY_MILLIS = 500;
    private static final String MARIADB = "MariaDB";

    /**
     * The time limit for reading an engine's data for a comparison. An engine that takes longer is reported as too
     * large.
     */
    private static final Duration DIGEST_TIMEOUT = Duration.ofMinutes(1);

    private final NodeConfig config;
    private final NodeLayout layout;
    private final DataSourceFactory connections;
    private @Nullable EngineBinaries binaries; // Guarded by this.

    public NodeEngineFactory(NodeConfig config, NodeLayout layout, DataSourceFactory connections) {
        this.config = config;
        this.layout = layout;
        this.connections = connections;
    }

    /** Checks that the program of a managed engine is usable, before the node contacts any peer. */
    public void checkBinaries() {
        if (config.engine().external().isEmpty()) {
            var unused = binaries();
        }
    }

    /** Starts probing the engine. The result matters only to a node that has not agreed to a cluster yet. */
    public EngineProbe startProbe(LocalNode local) {
        if (local.acceptedPlan().isPresent()) {
            return EngineProbe.fixed(EngineProbeResult.NONE); // The result is no longer requested.
        }
        Optional<ExternalEngineConfig> external =
                externalConfig(new EngineOwner("", local.id().value()), ExistingData.REFUSE);
        return external.isEmpty()
                ? EngineProbe.pollUntilSuccess(
                        config.nodeName(),
                        () -> EngineProbeResult.empty(binaries().kind()))
                : EngineProbe.pollContinuously(
                        config.nodeName(),
                        () -> rememberOwner(ExternalEngine.examine(external.get()), local),
                        progress -> ExternalEngine.digest(external.get(), DIGEST_TIMEOUT, progress));
    }

    /** Stores the engine's previous owner, which this node replaces if it joins or forms a cluster with this engine. */
    private EngineProbeResult rememberOwner(EngineProbeResult found, LocalNode local) {
        String owner =
                Optional.ofNullable(found.previous()).map(PreviousOwner::node).orElse("");
        try {
            if (local.acceptedPlan().isEmpty() && !owner.equals(previousOwner())) {
                DurableFiles.write(layout.engineOwner(), owner + "\n");
            }
            return found;
        } catch (IOException e) {
            throw new EngineException("cannot write " + layout.engineOwner() + ": " + e.getMessage(), e);
        }
    }

    private String previousOwner() throws IOException {
        return Files.exists(layout.engineOwner())
                ? Files.readString(layout.engineOwner()).strip()
                : "";
    }

    /** Refuses to start a new node over an existing engine data directory, because the node would replace that data. */
    public void checkNoExistingData() {
        Path data = layout.directory().resolve("data");
        if (config.engine().external().isEmpty() && Files.exists(data)) {
            throw new EngineException(data
                    + " holds an engine's files, but this node is not in a cluster yet. To adopt that"
                    + " database, start its engine yourself and set ENGINE_HOST and ENGINE_PORT."
                    + " Otherwise move the directory away");
        }
    }

    /** Returns the treatment of the engine's existing data, which was decided when the cluster formed. */
    private ExistingData existingDataPolicy(Membership membership, NodeId own) {
        if (own.equals(membership.adopted())) {
            return ExistingData.KEEP;
        }
        return membership.adopts(config.cluster().adopt()) ? ExistingData.REPLACE : ExistingData.REFUSE;
    }

    private Optional<ExternalEngineConfig> externalConfig(EngineOwner owner, ExistingData existing) {
        return config.engine()
                .external()
                .map(address -> new ExternalEngineConfig(
                        address.host(),
                        address.port(),
                        account(),
                        new OperatorPasswordFile(layout.engineAccount()),
                        owner,
                        existing,
                        connections,
                        List.of(new MariaDbExternalDialect(), new MySqlExternalDialect())));
    }

    private Credentials account() {
        return new Credentials(
                config.access().user(), config.access().password().value());
    }

    /**
     * Creates the engine without starting it. The flavor of an external engine must be known, so at the first start
     * this method blocks until that engine responds.
     *
     * @param statusListener receives a description of what this method is waiting for
     */
    public MySqlProcess create(Membership membership, LocalNode local, Consumer<String> statusListener)
            throws IOException, InterruptedException {
        EngineOwner owner = new EngineOwner(
                membership.clusterId(),
                local.id().value(),
                local.formerIdentity().map(former -> former.id().value()).orElse(previousOwner()));
        Optional<ExternalEngineConfig> external = externalConfig(owner, existingDataPolicy(membership, local.id()));
        if (external.isPresent()) {
            ExternalEngine engine = new ExternalEngine(external.get(), resolveFlavor(external.get(), statusListener));
            if (!local.hasCreatedLog() && membership.member(local.id()).isPresent()) {
                engine.recordVoters(membership.members().stream()
                        .filter(member -> member.kind() == NodeKind.FULL)
                        .map(member -> member.id().value())
                        .sorted()
                        .toList());
            }
            return engine;
        }
        return new ManagedEngine(ManagedEngineConfig.of(
                        layout.directory(),
                        config.engine().cache(),
                        binaries(),
                        EnginePort.select(config, layout),
                        account(),
                        connections)
                .withBufferPoolMegabytes(config.engine().memoryMegabytes())
                .withOptions(options(binaries())));
    }

    /**
     * Returns the engine's options, including {@code --secure-file-priv}. The engine runs as the operator's user, so
     * without that option an account with the FILE privilege could read the cluster secret.
     */
    private List<String> options(EngineBinaries binaries) throws IOException {
        List<String> options = new ArrayList<>(config.engine().options());
        options.addAll(tlsOptions(binaries));
        options.add(
                "--secure-file-priv=" + Files.createDirectories(layout.files()).toAbsolutePath());
        return options;
    }

    /**
     * Returns the engine's TLS options, which are needed for accounts with {@code REQUIRE SSL} and for clients that
     * check {@code @@have_ssl}. The engine uses the node's self-signed certificate, because an unreadable certificate
     * would prevent it from starting.
     */
    private List<String> tlsOptions(EngineBinaries binaries) throws IOException {
        if (config.access().tls().mode() == TlsConfig.Mode.OFF) {
            return List.of();
        }
        CertificateFiles own = new CertificateFiles(layout.clientCertificate(), layout.clientKey());
        List<String> hosts = ServerCertificate.hosts(config.ports().advertiseHost());
        ServerCertificate.ensureSelfSigned(own, config.nodeName(), hosts);
        String enableTls = binaries.kind().product().equals(MARIADB) ? "--ssl" : "--tls-version=TLSv1.2,TLSv1.3";
        return List.of(enableTls, "--ssl-cert=" + own.certificate(), "--ssl-key=" + own.key());
    }

    /** Chooses the program once, because each choice runs it and may be logged. Thread-safe. */
    private synchronized EngineBinaries binaries() {
        if (binaries == null) {
            binaries = binaries(config.engine());
        }
        return binaries;
    }

    public static EngineBinaries binaries(EngineConfig config) {
        if (config.binary().isPresent()) {
            return EngineBinaries.installed(config.binary().get());
        }
        return config.jar().isPresent()
                ? EngineBinaries.ofJar(config.jar().get(), config.cache())
                : EngineBinaries.ofClassPath(config.cache());
    }

    private MySqlFlavor resolveFlavor(ExternalEngineConfig external, Consumer<String> statusListener)
            throws IOException, InterruptedException {
        Path file = layout.engineFamily();
        if (Files.exists(file)) {
            String name = Files.readString(file).strip();
            return ManagedEngine.flavors().stream()
                    .filter(flavor -> flavor.name().equals(name))
                    .findFirst()
                    .orElseThrow(() -> new IOException(file + " names an unknown engine family: " + name));
        }
        String lastReason = "";
        while (true) {
            try {
                MySqlFlavor family = ExternalEngine.detectFlavor(external);
                DurableFiles.write(file, family.name() + "\n");
                return family;
            } catch (EngineException e) {
                String reason = String.valueOf(e.getMessage());
                statusListener.accept("waiting for its engine: " + reason);
                if (!reason.equals(lastReason)) {
                    log.warn("{} is waiting for its engine: {}", config.nodeName(), reason);
                }
                lastReason = reason;
            }
            TimeUnit.MILLISECONDS.sleep(RETRY_DELAY_MILLIS);
        }
    }
}
