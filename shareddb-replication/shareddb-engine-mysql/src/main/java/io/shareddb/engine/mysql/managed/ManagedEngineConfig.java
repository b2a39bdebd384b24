package io.shareddb.engine.mysql.managed;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.managed.EngineResources;
import io.shareddb.engine.mysql.flavor.DataSourceFactory;
import io.shareddb.log.io.Volumes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The configuration of a managed engine.
 *
 * @param directory the node's own directory for {@code data/}, {@code engine.log} and {@code engine.pid}
 * @param cache the directory that all nodes of the machine share; holds one data directory template per engine version
 * @param binaries the engine to run
 * @param port the TCP port on 127.0.0.1
 * @param clients the account that clients use; created with all privileges at the first start of a data directory
 * @param connections creates the operator's connections
 * @param bufferPoolMegabytes the size of the InnoDB buffer pool, at least 5
 * @param stallTimeout the time for which a starting engine may do no work before it is killed
 * @param options additional command line options, which come last and take precedence
 */
public record ManagedEngineConfig(
        Path directory,
        Path cache,
        EngineBinaries binaries,
        int port,
        Credentials clients,
        DataSourceFactory connections,
        int bufferPoolMegabytes,
        Duration stallTimeout,
        List<String> options) {
    public ManagedEngineConfig {
        directory = directory.toAbsolutePath().normalize();
        cache = cache.toAbsolutePath().normalize();
        options = List.copyOf(options);
        if (port < 1 || port > 65535) {
            throw new IllegalArgumentException("port: " + port + " (expected: 1 to 65535)");
        }
    }

    /** Returns a configuration with a 128 MB buffer pool and a stall timeout of 60 seconds. */
    public static ManagedEngineConfig of(
            Path directory,
            Path cache,
            EngineBinaries binaries,
            int port,
            Credentials clients,
            DataSourceFactory connections) {
        return new ManagedEngineConfig(
                directory, cache, binaries, port, clients, connections, 128, Duration.ofSeconds(60), List.of());
    }

    /** Returns the configuration of a second engine on a free port, without options. */
    public ManagedEngineConfig temporaryIn(Path otherDirectory, int megabytes) throws IOException {
        return of(otherDirectory, cache, binaries, EngineResources.freePort(), clients, connections)
                .withBufferPoolMegabytes(megabytes);
    }

    public ManagedEngineConfig withBufferPoolMegabytes(int megabytes) {
        return new ManagedEngineConfig(
                directory, cache, binaries, port, clients, connections, megabytes, stallTimeout, options);
    }

    public ManagedEngineConfig withOptions(List<String> extraOptions) {
        return new ManagedEngineConfig(
                directory,
                cache,
                binaries,
                port,
                clients,
                connections,
                bufferPoolMegabytes,
                stallTimeout,
                extraOptions);
    }

    Path data() {
        return Volumes.resolve(directory, "data");
    }

    ManagedEngineConfig withBinaries(EngineBinaries other) {
        return new ManagedEngineConfig(
                directory, cache, other, port, clients, connections, bufferPoolMegabytes, stallTimeout, options);
    }
}
