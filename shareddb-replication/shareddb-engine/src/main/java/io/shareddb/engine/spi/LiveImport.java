package io.shareddb.engine.spi;

import io.shareddb.engine.Credentials;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;

/**
 * Moves all databases of a running server into a cluster, as a client of both. The progress is stored in the cluster,
 * so each method can be repeated after any failure. Methods block, report lasting failures with
 * {@link io.shareddb.engine.EngineException}, and never write to the source. Not thread-safe.
 */
public interface LiveImport {
    /**
     * The parameters of an import.
     *
     * @param directory holds the copy while it is loaded
     * @param skippedUsers the user names whose accounts are not copied
     * @param ddlApplied whether the cluster has each schema change that was reported as unknown or refused, by position
     * @param progress receives lines for the administrator
     */
    record Options(
            Endpoint source,
            Endpoint target,
            Path directory,
            Set<String> skippedUsers,
            Map<String, Boolean> ddlApplied,
            Consumer<String> progress) {}

    /** A server. With an {@code authority}, it must offer TLS and have a certificate from that authority. */
    record Endpoint(String host, int port, Credentials account, Optional<Authority> authority) {}

    /** A PEM file, and a context that trusts only its certificates. */
    record Authority(Path file, SSLContext context) {}

    /** Checks and copies the source, and then applies its changes until another process takes the import over. */
    void start() throws InterruptedException;

    /**
     * Takes the import over, compares the data, and completes the import once the source has stopped its writes.
     *
     * @param writesStopped whether the writes have stopped already; otherwise the source must become read-only
     */
    void finish(boolean writesStopped) throws InterruptedException;
}
