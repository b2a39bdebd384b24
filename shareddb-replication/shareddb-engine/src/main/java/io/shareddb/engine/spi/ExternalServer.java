package io.shareddb.engine.spi;

import io.shareddb.engine.ContentDigest;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineFamily;
import io.shareddb.engine.EngineInUseException;
import io.shareddb.engine.EngineProbeResult;
import io.shareddb.engine.EngineProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * An externally managed database server that a node has not yet opened as its engine. Thread-safe.
 *
 * <p>All methods except {@link #open} block, change nothing on the server, and throw {@link EngineException} if the
 * server is unreachable or unusable.
 */
public interface ExternalServer {
    /**
     * A node's claim to a server.
     *
     * @param address the server's address
     * @param account an account with all privileges, which creates the operator's own account
     * @param passwordFile the file that stores the password of the operator's own account
     * @param owner the claiming node
     * @param existingData the treatment of data that the server already holds
     */
    record Claim(
            EngineConfig.ExternalAddress address,
            Credentials account,
            Path passwordFile,
            EngineOwner owner,
            ExistingData existingData) {}

    /**
     * Examines the server for a node that has no cluster yet.
     *
     * @throws EngineInUseException if the operator of another node uses the server
     */
    EngineProbeResult examine();

    /**
     * Computes a digest of the server's content for a comparison with other engines.
     *
     * @param progress receives the partial results
     */
    ContentDigest digest(Duration timeout, Consumer<ContentDigest> progress);

    /** Returns the server's entry of {@link EngineProvider#families}. */
    EngineFamily detectFamily();

    /**
     * Creates the engine without connecting. Its first start claims the server.
     *
     * @param family the result of {@link #detectFamily}, possibly from an earlier run of the node
     */
    EngineProcess open(EngineFamily family);
}
