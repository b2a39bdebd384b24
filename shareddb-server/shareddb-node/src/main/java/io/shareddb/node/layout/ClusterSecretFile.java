package io.shareddb.node.layout;

import io.shareddb.cluster.member.ClusterSecret;
import io.shareddb.log.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;

/**
 * The file {@code cluster.secret}, which holds a generated secret if none was configured. It is in the directory of a
 * node that started as a single node, or of a cluster that {@code up} created. Stateless.
 */
public final class ClusterSecretFile {
    private static final String FILE_NAME = "cluster.secret";

    private ClusterSecretFile() {}

    /** Returns the secret file in {@code directory}, which may not exist yet. */
    public static Path in(Path directory) {
        return directory.resolve(FILE_NAME);
    }

    /** Returns the secret file in {@code directory}, if it exists. */
    public static Optional<Path> find(Path directory) {
        return Optional.of(in(directory)).filter(Files::exists);
    }

    /**
     * Returns the secret file in {@code directory}. If it is missing, creates it with a new secret, accessible only to
     * its owner. The caller must ensure that the file is not created concurrently.
     */
    public static Path findOrCreate(Path directory) throws IOException {
        Path file = in(directory);
        if (!Files.exists(file)) {
            DurableFiles.write(file, ClusterSecret.generate(new SecureRandom()) + "\n");
        }
        return file;
    }
}
