package io.shareddb.node.engine;

import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.FoundEngine;
import io.shareddb.engine.PreviousOwner;
import io.shareddb.engine.mysql.external.EngineOwner;
import io.shareddb.engine.mysql.external.ExistingData;
import io.shareddb.engine.mysql.external.ExternalEngine;
import io.shareddb.engine.mysql.external.ExternalEngineConfig;
import io.shareddb.engine.mysql.external.OperatorFile;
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
import io.shareddb.node.tls.ClientCertificate;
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
public final class EngineChoice {
    private static final Logger log = LoggerFactory.getLogger(EngineChoice.class);
    private static final long PAUSE_MILLIS = 500;
    private static final String MARIADB = "MariaDB";

    /**
     * The time limit for reading an engine's data for a comparison. An engine that takes longer is reported as too
     * large.
     */
    private static final Duration COMPARE = Duration.ofMinutes(1);

    private final NodeConfig config;
    private final NodeLayout layout;
    private final DataSourceFactory connections;
    private @Nullable EngineBinaries binaries; // Guarded by this.

    public EngineChoice(NodeConfig config, NodeLayout layout, DataSourceFactory connections) {
        this.config = config;
        this.layout = layout;
        this.connections = connections;
    }

    /** Checks that the program of a managed engine is usable, before the node contacts any peer. */
    public void check() {
        if (config.engine().external().isEmpty()) {
            var unused = binaries();
        }
    }

    /** Starts probing the engine. The result matters only to a node that has not agreed to a cluster yet. */
    public EngineExamination examine(LocalNode local) {
        if (local.agreed().isPresent()) {
            return EngineExamination.known(FoundEngine.NONE); // The result is no longer requested.
        }
        Optional<ExternalEngineConfig> external =
                external(new EngineOwner("", local.id().value()), ExistingData.REFUSE);
        return external.isEmpty()
                ? EngineExamination.once(
                        config.nodeName(), () -> FoundEngine.empty(binaries().kind()))
                : EngineExamination.of(
                        config.nodeName(),
                        () -> rememberOwner(ExternalEngine.examine(external.get()), local),
                        progress -> ExternalEngine.digest(external.get(), COMPARE, progress));
    }

    /** Stores the engine's previous owner, which this node replaces if it joins or forms a cluster with this engine. */
    private FoundEngine rememberOwner(FoundEngine found, LocalNode local) {
        String owner =
                Optional.ofNullable(found.previous()).map(PreviousOwner::node).orElse("");
        try {
            if (local.agreed().isEmpty() && !owner.equals(previousOwner())) {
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
    public void checkFresh() {
        Path data = layout.directory().resolve("data");
        if (config.engine().external().isEmpty() && Files.exists(data)) {
            throw new EngineException(data
                    + " holds an engine's files, but this node is not in a cluster yet. To adopt that"
                    + " database, start its engine yourself and set ENGINE_HOST and ENGINE_PORT."
                    + " Otherwise move the directory away");
        }
    }

    /** Returns the treatment of the engine's existing data, which was decided when the cluster formed. */
    private ExistingData existing(Membership membership, NodeId own) {
        if (own.equals(membership.adopted())) {
            return ExistingData.KEEP;
        }
        return membership.adopts(config.cluster().adopt()) ? ExistingData.REPLACE : ExistingData.REFUSE;
    }

    private Optional<ExternalEngineConfig> external(EngineOwner owner, ExistingData existing) {
        return config.engine()
                .external()
                .map(place -> new ExternalEngineConfig(
                        place.host(),
                        place.port(),
                        account(),
                        new OperatorFile(layout.engineAccount()),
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
     * @param waits receives a description of what this method is waiting for
     */
    public MySqlProcess of(Membership membership, LocalNode local, Consumer<String> waits)
            throws IOException, InterruptedException {
        EngineOwner owner = new EngineOwner(
                membership.clusterId(),
                local.id().value(),
                local.former().map(former -> former.id().value()).orElse(previousOwner()));
        Optional<ExternalEngineConfig> external = external(owner, existing(membership, local.id()));
        if (external.isPresent()) {
            ExternalEngine engine = new ExternalEngine(external.get(), family(external.get(), waits));
            if (!local.logBegun() && membership.member(local.id()).isPresent()) {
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
                        EnginePort.of(config, layout),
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
        options.addAll(tls(binaries));
        options.add(
                "--secure-file-priv=" + Files.createDirectories(layout.files()).toAbsolutePath());
        return options;
    }

    /**
     * Returns the engine's TLS options, which are needed for accounts with {@code REQUIRE SSL} and for clients that
     * check {@code @@have_ssl}. The engine uses the node's self-signed certificate, because an unreadable certificate
     * would prevent it from starting.
     */
    private List<String> tls(EngineBinaries binaries) throws IOException {
        if (config.access().tls().mode() == TlsConfig.Mode.OFF) {
            return List.of();
        }
        CertificateFiles own = new CertificateFiles(layout.clientCertificate(), layout.clientKey());
        List<String> hosts = ClientCertificate.hosts(config.ports().advertiseHost());
        ClientCertificate.makeUnlessThere(own, config.nodeName(), hosts);
        String on = binaries.kind().product().equals(MARIADB) ? "--ssl" : "--tls-version=TLSv1.2,TLSv1.3";
        return List.of(on, "--ssl-cert=" + own.certificate(), "--ssl-key=" + own.key());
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

    private MySqlFlavor family(ExternalEngineConfig external, Consumer<String> waits)
            throws IOException, InterruptedException {
        Path file = layout.engineFamily();
        if (Files.exists(file)) {
            String name = Files.readString(file).strip();
            return ManagedEngine.families().stream()
                    .filter(family -> family.name().equals(name))
                    .findFirst()
                    .orElseThrow(() -> new IOException(file + " names an unknown engine family: " + name));
        }
        String last = "";
        while (true) {
            try {
                MySqlFlavor family = ExternalEngine.familyOf(external);
                DurableFiles.write(file, family.name() + "\n");
                return family;
            } catch (EngineException e) {
                String why = String.valueOf(e.getMessage());
                waits.accept("waiting for its engine: " + why);
                if (!why.equals(last)) {
                    log.warn("{} is waiting for its engine: {}", config.nodeName(), why);
                }
                last = why;
            }
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
    }
}
