package io.shareddb.engine.spi;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineFamily;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.NoEngineException;
import io.shareddb.engine.history.changes.ChangeDecoder;
import io.shareddb.engine.sql.Undo;
import io.shareddb.log.position.WriteOrder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;

/**
 * The entry point of an engine family. A node finds it with {@link ServiceLoader}, so an implementation is a public
 * class with a public constructor without parameters. Stateless and thread-safe.
 */
public interface EngineProvider {
    /** Returns the providers on the class path. */
    static List<EngineProvider> all() {
        return load(EngineProvider.class.getClassLoader());
    }

    /** Returns the providers that {@code loader} can see. */
    static List<EngineProvider> load(ClassLoader loader) {
        return ServiceLoader.load(EngineProvider.class, loader).stream()
                .map(ServiceLoader.Provider::get)
                .toList();
    }

    /** Returns the provider on the class path that {@link #select} chooses for {@code name}. */
    static EngineProvider find(String name) {
        return select(all(), name);
    }

    /**
     * Chooses one of {@code providers}.
     *
     * @param name the provider's name; an empty string selects the only provider, or the default one if there are
     *     several
     * @throws IllegalArgumentException if no provider matches; the message says what was expected
     */
    static EngineProvider select(List<EngineProvider> providers, String name) {
        for (EngineProvider provider : providers) {
            if (name.isEmpty()
                    ? providers.size() == 1 || provider.isDefault()
                    : provider.name().equals(name)) {
                return provider;
            }
        }
        if (List.of("mysql", "postgresql", "mongodb").contains(name)) {
            throw new IllegalArgumentException("a dependency on io.shareddb:shareddb-proxy-" + name);
        }
        List<String> names =
                providers.stream().map(EngineProvider::name).sorted().toList();
        throw new IllegalArgumentException(
                names.isEmpty()
                        ? "a dependency on io.shareddb:shareddb-proxy-mysql, shareddb-proxy-postgresql"
                                + " or shareddb-proxy-mongodb"
                        : "one of the families on the class path: " + String.join(", ", names));
    }

    /** Returns the name by which the setting {@code ENGINE_FAMILY} selects this provider, such as {@code mysql}. */
    String name();

    /** Returns whether this provider is the default when several are available and the settings do not select one. */
    default boolean isDefault() {
        return false;
    }

    /**
     * Returns one entry for each supported product. Most providers have only one. The log needs the entries to parse
     * positions, even on a witness.
     */
    List<EngineFamily> families();

    /**
     * Returns the defaults of settings that differ for this family. A key is the name of a setting, such as
     * {@code CLIENT_PORT}, and a value has the syntax of that setting.
     */
    default Map<String, String> settingDefaults() {
        return Map.of();
    }

    /**
     * Returns a shell command that connects the family's command-line client to a node. A family without such a client
     * returns only the account and the address.
     *
     * @param password a quoted shell word that expands to the password, or empty if the client should prompt for it
     */
    default String clientCommand(String host, int port, String user, Optional<String> password) {
        return user + "@" + host + ":" + port;
    }

    /** Returns the database for a client that needs no particular one, or an empty string if it may select none. */
    default String defaultDatabase() {
        return "";
    }

    /** Returns the optional features that the family implements. */
    default Set<Feature> features() {
        return Set.of();
    }

    /** Returns whether the vote of a node without an engine counts toward a commit. */
    default boolean supportsWitnesses() {
        return true;
    }

    /**
     * Returns whether {@code directory} holds the data of a member of this family's replica sets. A family that
     * replicates through the log returns false, because its recovery does not depend on these files.
     */
    default boolean holdsReplica(Path directory) {
        return false;
    }

    /**
     * Returns the last write that a stopped member of a replica set would keep. Blocks, because it runs the engine.
     *
     * @param directory the node's data directory, whose {@code data/} {@linkplain #holdsReplica holds a replica}
     */
    default WriteOrder lastReplicaWrite(EngineConfig config, Path directory) throws IOException, InterruptedException {
        return WriteOrder.NONE;
    }

    /** Returns the share of a machine's spare memory that the engine's own cache should use, from 0 to 1. */
    default double cacheShare() {
        return 0.5;
    }

    /** Returns the default port of an external engine. */
    int defaultPort();

    /**
     * Splits the setting {@code ENGINE_OPTIONS} into {@link EngineConfig#options}.
     *
     * @throws IllegalArgumentException for a malformed or reserved option; the message says what was expected
     */
    List<String> parseOptions(String text);

    /**
     * Returns those of the parsed {@code options} without which an engine may be unable to read the data. Backups store
     * the result, so it contains no secret and no path, and equivalent options have one spelling that never changes.
     */
    default List<String> requiredOptions(List<String> options) {
        return List.of();
    }

    /** Returns whether a file of the distribution is a package that is suitable for {@link EngineConfig#jar}. */
    default boolean isEnginePackage(Path file) {
        return false;
    }

    /**
     * Finds the program for a managed engine. Blocks, because it may unpack the program and run it.
     *
     * @throws NoEngineException if the machine has no usable program
     * @throws EngineException if the configured program is unusable
     */
    EngineInstallation locate(EngineConfig config);

    /** Describes the known security flaw of the engine that reports {@code version}, or returns an empty string. */
    default String vulnerability(String version) {
        return "";
    }

    /** Returns a handle for an external engine, without connecting to it. */
    ExternalServer external(ExternalServer.Claim claim);

    /**
     * Connects an engine to the log, without starting the engine or its replication.
     *
     * @param engine a process that this provider has created; closed with the result
     */
    EngineReplication replicate(EngineProcess engine, EngineReplication.Context context);

    /**
     * Creates the decoder for one node's log. Without a decoder, a node has no transaction history or change stream.
     *
     * @param engine the node's engine; empty on a witness
     */
    default Optional<ChangeDecoder> newChangeDecoder(Optional<EngineProcess> engine) {
        return Optional.empty();
    }

    /**
     * Stops and deletes the scratch engines that a killed operator has left in {@code parent}, and deletes all other
     * files there. Blocks. A family with {@linkplain AdminCapabilities#backupEngine backups} must override this method.
     */
    default void deleteScratchLeftovers(Path parent) throws IOException, InterruptedException {}

    /** Returns an import from a running server, or empty if the family relies on its engine's own tools for that. */
    default Optional<LiveImport> liveImport(LiveImport.Options options) {
        return Optional.empty();
    }

    /** Returns the undo feature. An undo uses only client sessions, so it works on witnesses too. */
    default Optional<Undo> undo() {
        return Optional.empty();
    }
}
