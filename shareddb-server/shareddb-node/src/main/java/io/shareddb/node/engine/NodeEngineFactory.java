package io.shareddb.node.engine;

import io.shareddb.api.admin.backup.archive.Rebuild;
import io.shareddb.api.admin.backup.archive.RebuildException;
import io.shareddb.api.admin.backup.archive.RebuildSource;
import io.shareddb.cluster.bootstrap.Bootstrap.BootstrapEngine;
import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.member.RebuildPoint;
import io.shareddb.cluster.member.StateStore;
import io.shareddb.cluster.role.reconcile.UnconfirmedTables;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.EngineContent;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineFamily;
import io.shareddb.engine.EngineProbeResult;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.NoEngineException;
import io.shareddb.engine.PreviousOwner;
import io.shareddb.engine.check.AppliedDdl;
import io.shareddb.engine.managed.MemoryBudget;
import io.shareddb.engine.spi.EngineInstallation;
import io.shareddb.engine.spi.EngineOwner;
import io.shareddb.engine.spi.EngineProvider;
import io.shareddb.engine.spi.ExistingData;
import io.shareddb.engine.spi.ExternalServer;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.DurableFiles;
import io.shareddb.log.io.Folders;
import io.shareddb.node.config.internal.AccessConfig.TlsConfig;
import io.shareddb.node.config.internal.NodeConfig;
import io.shareddb.node.config.internal.Ports;
import io.shareddb.node.config.internal.StartupValues;
import io.shareddb.node.layout.NodeLayout;
import io.shareddb.node.tls.CertificateFiles;
import io.shareddb.node.tls.ServerCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the managed or external engine that the settings specify. Not thread-safe. */
public final class NodeEngineFactory {
    private static final Logger log = LoggerFactory.getLogger(NodeEngineFactory.class);
    private static final long RETRY_DELAY_MILLIS = 500;

    /**
     * The time limit for reading an engine's data for a comparison. An engine that takes longer is reported as too
     * large.
     */
    private static final Duration DIGEST_TIMEOUT = Duration.ofMinutes(1);

    private final NodeConfig config;
    private final NodeLayout layout;
    private final EngineProvider provider;
    private final MemoryBudget memory;
    private @Nullable EngineInstallation installation; // Guarded by this.
    private volatile boolean confinedToLoopback;
    private final Map<String, String> warningsByVersion = new ConcurrentHashMap<>();

    public NodeEngineFactory(NodeConfig config, NodeLayout layout) {
        this.config = config;
        this.layout = layout;
        this.provider = config.engineProvider();
        this.memory = new MemoryBudget(
                config.engine().external().isPresent() ? 0 : config.engine().memoryMegabytes());
    }

    public MemoryBudget memory() {
        return memory;
    }

    /** Checks that the program of a managed engine is usable, before the node contacts any peer. */
    public void checkBinaries() {
        if (config.engine().external().isEmpty()) {
            var _ = installation();
        }
    }

    /**
     * Describes the engine's security flaw, or returns an empty string, and logs each flaw once. A packaged engine on
     * loopback needs no warning, unless one of the {@code members} could forward remote sessions. Thread-safe.
     */
    public String securityWarning(String version, List<Member> members) {
        if (confinedToLoopback && members.stream().map(Member::host).allMatch(Ports::isLoopback)) {
            return "";
        }
        return warningsByVersion.computeIfAbsent(version, _ -> {
            String warning = provider.vulnerability(version);
            if (!warning.isEmpty()) {
                log.warn("{} is vulnerable: {}", config.nodeName(), warning);
            }
            return warning;
        });
    }

    /** Starts probing the engine. The result matters only to a node that has not accepted a cluster plan yet. */
    public EngineProbe startProbe(LocalNode local) {
        if (local.acceptedPlan().isPresent()) {
            return EngineProbe.fixed(EngineProbeResult.NONE); // Peers no longer request the result.
        }
        Optional<ExternalServer> external =
                externalServer(new EngineOwner("", local.id().value()), ExistingData.REFUSE);
        return external.isEmpty()
                ? EngineProbe.pollUntilSuccess(config.nodeName(), this::examineManaged)
                : EngineProbe.pollContinuously(
                        config.nodeName(),
                        () -> rememberOwner(external.get().examine(), local),
                        progress -> external.get().digest(DIGEST_TIMEOUT, progress));
    }

    /** Returns the bootstrap's view of the probed engine, which includes the settings for a rebuild. */
    public BootstrapEngine forBootstrap(EngineProbe probe) {
        return config.rebuild()
                .<BootstrapEngine>map(rebuild ->
                        new RebuildingEngine(probe, config.open(rebuild), rebuild, new StartupValues(config)))
                .orElse(probe);
    }

    /**
     * Installs the archived state if this node has formed a cluster that rebuilds one, and has no data yet. Blocks,
     * possibly for hours. A restart continues the downloads.
     *
     * @param statusListener receives a description of the progress, on any thread
     * @throws RebuildException if the state cannot be reached
     */
    public void rebuildIfPlanned(
            Membership membership, LocalNode local, StateStore store, Consumer<String> statusListener)
            throws IOException, InterruptedException {
        RebuildPoint point = membership.rebuild();
        Path staging = layout.data().resolveSibling("rebuilding");
        if (point == null
                || local.hasCreatedLog()
                || membership.member(local.id()).isEmpty()
                || !(installation().rebuildsEveryNode() || local.id().equals(membership.adopted()))
                || Files.exists(layout.data())) {
            Folders.delete(layout.rebuild());
            Folders.delete(staging);
            return;
        }
        RebuildSource source = config.rebuild()
                .map(config::open)
                .orElseThrow(() -> new IOException("this node has not finished its rebuild, so it needs REBUILD_FROM"));
        Path work = staging.resolve("engine");
        EngineInstallation.Resources resources = new EngineInstallation.Resources(
                work,
                DurableFiles.createDirectories(layout.files()).toAbsolutePath(),
                EnginePort.select(config, layout),
                account(),
                Optional.empty(),
                new EngineOwner(membership.clusterId(), local.id().value()),
                List::of,
                memory);
        boolean acceptsRecomputed = config.rebuild().orElseThrow().acceptsRecomputed();
        new Rebuild(source, point, layout.rebuild(), statusListener, acceptsRecomputed).run(seed -> {
            provider.deleteScratchLeftovers(staging);
            Files.createDirectories(work);
            installation()
                    .rebuild(
                            config.engine(),
                            resources,
                            local.id().equals(membership.adopted()) ? seed : asFollower(seed, store));
            statusListener.accept("rebuilding: syncing the files");
            Folders.forceRecursively(work.resolve("data"));
            Folders.replace(layout.data(), work.resolve("data"));
            Folders.delete(staging);
        });
        log.info("{} has rebuilt transaction {} of the cluster {}", config.nodeName(), point.seq(), point.cluster());
    }

    /** Makes the first leader compare the tables whose rows this node computes itself during the replay. */
    private static EngineInstallation.Seed asFollower(EngineInstallation.Seed seed, StateStore store) {
        UnconfirmedTables unconfirmed = new UnconfirmedTables(store, () -> {});
        // The changes precede the new cluster's history.
        Consumer<AppliedDdl> listener = ddl -> unconfirmed.add(new AppliedDdl(0, ddl.tables(), ddl.reproducible()));
        return new EngineInstallation.Seed(
                seed.backup(),
                seed.replay().map(range -> range.withDdlListener(listener)),
                seed.taskContext(),
                seed.replayProgress());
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

    /** Refuses to start a new node over engine files that it cannot adopt, because the node would replace them. */
    public void checkExistingData() {
        if (config.engine().external().isEmpty()) {
            var _ = managedContent();
        }
    }

    private EngineProbeResult examineManaged() {
        return new EngineProbeResult(installation().kind(config.engine(), layout.directory()), managedContent(), null);
    }

    private EngineContent managedContent() {
        return Files.exists(layout.data()) ? installation().examine(layout.data()) : EngineContent.EMPTY;
    }

    /** Returns the policy for the engine's existing data, which was decided when the cluster formed. */
    private ExistingData existingDataPolicy(Membership membership, NodeId localId) {
        if (localId.equals(membership.adopted())) {
            return ExistingData.KEEP;
        }
        return membership.adopts(config.cluster().adopt()) ? ExistingData.REPLACE : ExistingData.REFUSE;
    }

    private Optional<ExternalServer> externalServer(EngineOwner owner, ExistingData existing) {
        return config.engine()
                .external()
                .map(address -> new ExternalServer.Claim(address, account(), layout.engineAccount(), owner, existing))
                .map(provider::external);
    }

    private Credentials account() {
        return new Credentials(
                config.access().user(), config.access().password().value());
    }

    /**
     * Creates the engine without starting it. The product of an external engine must be known, so at the first start
     * this method blocks until that engine responds.
     *
     * @param statusListener receives a description of what this method is waiting for
     */
    public EngineProcess create(
            Membership membership, LocalNode local, Supplier<List<String>> peerKeys, Consumer<String> statusListener)
            throws IOException, InterruptedException {
        EngineOwner owner = new EngineOwner(
                membership.clusterId(),
                local.id().value(),
                local.formerIdentity().map(former -> former.id().value()).orElse(previousOwner()));
        Optional<ExternalServer> external = externalServer(owner, existingDataPolicy(membership, local.id()));
        if (external.isPresent()) {
            EngineProcess engine = external.get().open(resolveFamily(external.get(), statusListener));
            if (!local.hasCreatedLog() && membership.member(local.id()).isPresent()) {
                engine.recordVoters(membership.members().stream()
                        .filter(member -> member.kind() == NodeKind.FULL)
                        .map(member -> member.id().value())
                        .sorted()
                        .toList());
            }
            return engine;
        }
        EngineInstallation program = installation();
        int port = EnginePort.select(config, layout);
        Optional<EngineInstallation.Certificate> certificate = certificate();
        Path sqlFiles = DurableFiles.createDirectories(layout.files()).toAbsolutePath();
        return program.manage(
                config.engine(),
                new EngineInstallation.Resources(
                        layout.directory(), sqlFiles, port, account(), certificate, owner, peerKeys, memory));
    }

    /**
     * Returns the certificate for a managed engine, or empty if TLS is off. The engine uses the node's self-signed
     * certificate, because an unreadable certificate would prevent it from starting.
     */
    private Optional<EngineInstallation.Certificate> certificate() throws IOException {
        if (config.access().tls().mode() == TlsConfig.Mode.OFF) {
            return Optional.empty();
        }
        CertificateFiles selfSigned = new CertificateFiles(layout.clientCertificate(), layout.clientKey());
        if (config.access().tls().files().isPresent()) { // Otherwise the client port already uses these files.
            List<String> hosts = ServerCertificate.hosts(config.ports().advertiseHost());
            ServerCertificate.ensureSelfSigned(selfSigned, config.nodeName(), hosts);
        }
        return Optional.of(new EngineInstallation.Certificate(selfSigned.certificate(), selfSigned.key()));
    }

    /** Locates the engine program and caches the result, because locating it runs the program. Thread-safe. */
    private synchronized EngineInstallation installation() {
        if (installation == null) {
            EngineInstallation found = provider.locate(config.engine());
            Optional<String> risk = found.exposureRisk(config.engine());
            if (risk.isPresent()
                    && !config.ports().isLoopback()
                    && !config.ports().exposePackagedEngine()) {
                throw new NoEngineException("BIND_ADDRESS: " + config.ports().bindAddress() + " (expected: loopback)\n"
                        + risk.get() + "\nTo accept the risk instead, set EXPOSE_PACKAGED_ENGINE=true.");
            }
            confinedToLoopback = risk.isPresent() && config.ports().isLoopback();
            installation = found;
        }
        return installation;
    }

    private EngineFamily resolveFamily(ExternalServer external, Consumer<String> statusListener)
            throws IOException, InterruptedException {
        Path file = layout.engineFamily();
        if (Files.exists(file)) {
            String name = Files.readString(file).strip();
            return provider.families().stream()
                    .filter(family -> family.name().equals(name))
                    .findFirst()
                    .orElseThrow(() -> new IOException(file + " names an unknown engine family: " + name));
        }
        String lastReason = "";
        while (true) {
            try {
                EngineFamily family = external.detectFamily();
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
