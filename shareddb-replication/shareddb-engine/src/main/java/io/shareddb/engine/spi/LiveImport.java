package io.shareddb.engine.spi;

import io.shareddb.engine.Credentials;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Moves all databases of a running server into a cluster, as a client of both. The progress is stored in the cluster,
 * so each method can be repeated after any failure. Methods block, report lasting failures with
 * {@link io.shareddb.engine.EngineException}, and never write to the source. Not thread-safe.
 */
public interface LiveImport {
    /**
     * The parameters of an import.
     *
     * @param sourceAuthority a PEM file with which to verify the source; without it, TLS is used if the source offers
     * it
     * @param directory holds the copy while it is loaded
     * @param allowRounding whether {@code FLOAT} values may lose digits, and values within JSON their types
     * @param ddlApplied whether the cluster has each schema change that was reported as unknown or refused, by position
     * @param progress receives lines for the administrator
     */
    record Options(
            InetSocketAddress source,
            Credentials sourceAccount,
            Optional<Path> sourceAuthority,
            InetSocketAddress target,
            Credentials targetAccount,
            Path directory,
            boolean allowRounding,
            Map<String, Boolean> ddlApplied,
            Consumer<String> progress) {}

    /** Checks and copies the source, and then applies its changes until another process takes the import over. */
    void start() throws InterruptedException;

    /**
     * Takes the import over, compares the data, and completes the import once the source has stopped its writes.
     *
     * @param writesStopped whether the writes have stopped already; otherwise the source must become read-only
     */
    void finish(boolean writesStopped) throws InterruptedException;
}
