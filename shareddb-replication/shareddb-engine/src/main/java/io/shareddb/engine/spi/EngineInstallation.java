package io.shareddb.engine.spi;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.EngineContent;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineKind;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.backup.DumpException;
import io.shareddb.engine.backup.ScratchInstance;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.engine.managed.MemoryBudget;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** An engine's program on this machine, which a node can run as a managed engine. Immutable. */
public interface EngineInstallation {
    /**
     * The node's resources for a managed engine.
     *
     * @param directory the node's data directory. The engine keeps its data in {@code data/}, its process id in
     *     {@code engine.pid} and its messages in {@code engine.log}.
     * @param sqlFiles the only directory in which clients may make the engine read and write files. The engine runs as
     *     the operator's user, so a client could otherwise read the cluster secret.
     * @param port the TCP port on 127.0.0.1
     * @param account the clients' account, which the first start creates with all privileges
     * @param certificate the engine's certificate, or empty to run without TLS
     * @param owner the node and its cluster
     * @param peerKeys supplies the keys that all nodes share, beginning with the one in use. An engine that needs
     *     them asks exactly once for each start, which tells a rotation the keys of the running process.
     */
    record Resources(
            Path directory,
            Path sqlFiles,
            int port,
            Credentials account,
            Optional<Certificate> certificate,
            EngineOwner owner,
            Supplier<List<String>> peerKeys,
            MemoryBudget memory) {
        @Override
        public String toString() {
            return "Resources[" + directory + "]"; // The keys are secret.
        }
    }

    /**
     * A server certificate.
     *
     * @param chain the PEM file with the certificate
     * @param key the PEM file with its private key
     */
    record Certificate(Path chain, Path key) {}

    /**
     * The input of a rebuild.
     *
     * @param backup the content of a backup that is not an SQL dump; stays the caller's
     * @param replay the transactions to apply after the backup, if there are any
     * @param replayProgress periodically receives the sequence number of the current transaction, on any thread
     */
    record Seed(
            InputStream backup,
            Optional<ScratchInstance.HistoryRange> replay,
            TaskContext taskContext,
            LongConsumer replayProgress) {}

    /** Returns the product and version. */
    EngineKind kind();

    /** Also returns the variant that a managed engine would have in the existing {@code directory}. Blocks. */
    default EngineKind kind(EngineConfig config, Path directory) {
        return kind();
    }

    /** Returns the server's executable file. */
    Path server();

    /** Describes the flaw and the remedy if this is a packaged engine that should serve only loopback. Blocks. */
    default Optional<String> exposureRisk(EngineConfig config) {
        return Optional.empty();
    }

    /** Creates a managed engine without starting it. */
    EngineProcess manage(EngineConfig config, Resources resources);

    /**
     * Creates the files with which a managed engine starts at the end of {@code seed}, with all its accounts. Blocks.
     * The files are in {@code data/} afterwards, no process uses them, and they are not synced.
     *
     * @param resources resources whose directory is empty, and lies in the directory of the scratch engines
     * @throws DumpException if the backup is damaged
     */
    void rebuild(EngineConfig config, Resources resources, Seed seed) throws IOException, InterruptedException;

    /** Returns false if only one node rebuilds, because the other engines must copy the data by their own means. */
    default boolean rebuildsEveryNode() {
        return true;
    }

    /**
     * Examines the files that a new node finds in its engine's data directory, so that the cluster can adopt them.
     * Changes nothing.
     *
     * @throws EngineException if the files cannot be adopted; the message says what to do
     */
    default EngineContent examine(Path data) {
        throw new EngineException(data
                + " holds an engine's files, but this node is not in a cluster yet. To adopt that"
                + " database, start its engine yourself and set ENGINE_HOST and ENGINE_PORT."
                + " Otherwise move the directory away");
    }
}
