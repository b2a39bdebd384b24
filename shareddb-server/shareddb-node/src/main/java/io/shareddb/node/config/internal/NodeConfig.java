package io.shareddb.node.config.internal;

import io.shareddb.api.admin.backup.BackupHost.BackupSettings;
import io.shareddb.api.admin.backup.archive.RebuildException;
import io.shareddb.api.admin.backup.archive.RebuildSource;
import io.shareddb.api.admin.check.CheckScheduler.CheckSchedule;
import io.shareddb.cluster.storage.StorageLimits;
import io.shareddb.engine.spi.EngineConfig;
import io.shareddb.engine.spi.EngineProvider;
import io.shareddb.node.config.ConfigException;
import io.shareddb.node.config.Setting;
import io.shareddb.node.layout.NodeLayout;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The validated settings of one node. Immutable.
 *
 * @param nodeName the node's display name
 * @param dataDirectory the absolute path of the directory that only this node uses
 * @param ports the addresses on which the node listens
 * @param cluster the cluster to which the node belongs
 * @param trust the settings for authenticating other nodes
 * @param access the settings for client access
 * @param limits the resource limits for clients
 * @param engine the engine settings
 * @param storage the limits on disk usage
 * @param backups the location and schedule of backups
 * @param rebuild the archive with which a new cluster starts, if any
 * @param check the schedule of the self-check
 * @param logging the logging settings
 * @param settings the raw text and the source of each setting
 */
public record NodeConfig(
        String nodeName,
        Path dataDirectory,
        Ports ports,
        ClusterConfig cluster,
        TrustConfig trust,
        AccessConfig access,
        LimitsConfig limits,
        EngineConfig engine,
        StorageLimits storage,
        BackupSettings backups,
        Optional<RebuildConfig> rebuild,
        CheckSchedule check,
        LoggingConfig logging,
        SettingSources settings) {
    /** Returns the source of a rebuild with this node's key and engine family, without reading it. */
    public RebuildSource open(RebuildConfig from) {
        return new RebuildSource(
                from.source(), backups.codec(), engineProvider().families(), requiredOptions());
    }

    /** Returns the engine's options that its data depends on. */
    public List<String> requiredOptions() {
        return engineProvider().requiredOptions(engine.options());
    }

    /**
     * Reads and validates the settings. Flags override the environment, which overrides the file that
     * {@code CONFIG_FILE} names.
     *
     * @param environment the variables as returned by {@link System#getenv()}; unrelated variables are ignored
     * @throws ConfigException if any setting is invalid; the message lists all problems
     */
    public static NodeConfig read(Map<String, String> environment, Map<Setting, String> flags) {
        return NodeConfigReader.read(new SettingReader(new SettingSources(environment, flags)));
    }

    /**
     * Returns the family in {@code REBUILD_FROM} if this node may have to rebuild it. Blocks.
     *
     * @throws RebuildException if the archive cannot be read
     */
    public Optional<String> familyToRebuild(Consumer<String> status) {
        return rebuild.filter(from -> !new NodeLayout(dataDirectory).hasLog())
                .map(from -> open(from).family(status))
                .flatMap(name -> EngineProvider.all().stream()
                        .filter(provider -> provider.families().stream()
                                .anyMatch(family -> family.name().equals(name)))
                        .findFirst())
                .map(EngineProvider::name);
    }

    /** Returns the provider of the node's engine family. */
    public EngineProvider engineProvider() {
        return EngineProvider.find(engine.family());
    }

    /** Returns a copy that unpacks the engine from {@code jar}. */
    public NodeConfig withEngineJar(Optional<Path> jar) {

        return new NodeConfig(
                nodeName,
                dataDirectory,
                ports,
                cluster,
                trust,
                access,
                limits,
                engine.withJar(jar),
                storage,
                backups,
                rebuild,
                check,
                logging,
                settings);
    }

    /**
     * Returns a copy with new values for settings that {@linkplain Setting#isChangeable() can be changed} at runtime.
     *
     * @throws ConfigException if any new value is invalid; the message lists all problems
     */
    public NodeConfig with(Map<Setting, String> changed) {
        return NodeConfigReader.applyChanges(this, settings.with(changed), changed.keySet());
    }

    /**
     * The resource limits and timeouts for clients.
     *
     * @param maxConnections the maximum number of concurrent clients
     * @param maxConnectionsPerAddress the maximum number of concurrent clients from one address, or 0 for no limit
     * @param maxUnauthenticated the maximum number of connections that have not logged in yet
     * @param maxPacketMegabytes the maximum size of a command
     * @param handshakeTimeout the time allowed from connecting to completing the login
     * @param idleTimeout the time between commands after which a client is disconnected
     * @param interactiveTimeout the idle timeout for clients that declare themselves interactive
     * @param slowReaderTimeout the time after which a client that does not read its response is disconnected
     * @param engineIdleTimeout the time between commands after which a session releases its backend connection
     * @param flowControlLag the lag of a follower at which commits slow down to its speed, or empty for no limit
     */
    public record LimitsConfig(
            int maxConnections,
            int maxConnectionsPerAddress,
            int maxUnauthenticated,
            int maxPacketMegabytes,
            Duration handshakeTimeout,
            Duration idleTimeout,
            Duration interactiveTimeout,
            Duration slowReaderTimeout,
            Duration engineIdleTimeout,
            Optional<Duration> flowControlLag) {}

    /**
     * The logging settings. Only the launcher applies them; an embedded node logs to the application's SLF4J provider.
     *
     * @param file the log file, or empty to log to standard output
     * @param level {@code ERROR}, {@code WARN}, {@code INFO} or {@code DEBUG}
     * @param json whether to write each message as one JSON object
     */
    public record LoggingConfig(Optional<Path> file, String level, boolean json) {
        LoggingConfig withLevel(String newLevel) {
            return new LoggingConfig(file, newLevel, json);
        }
    }
}
