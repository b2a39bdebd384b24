package io.shareddb.engine.spi;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.EngineContent;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineKind;
import io.shareddb.engine.EngineProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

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
     * @param peerKeys the keys that all nodes share: the current one, and then the previous one during a rotation
     */
    record Resources(
            Path directory,
            Path sqlFiles,
            int port,
            Credentials account,
            Optional<Certificate> certificate,
            EngineOwner owner,
            List<String> peerKeys) {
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

    /** Returns the product and version. */
    EngineKind kind();

    /** Returns the server's executable file. */
    Path server();

    /** Creates a managed engine without starting it. */
    EngineProcess manage(EngineConfig config, Resources resources);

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
