package io.shareddb.node.layout;

import io.shareddb.cluster.member.ClusterSecret;
import io.shareddb.log.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;

/**
 * The secret of a cluster that was given none: {@code cluster.secret} in the directory of a node that began alone, or
 * of {@code up}. Stateless.
 */
public final class ClusterSecretFile {
    private static final String NAME = "cluster.secret";

    private ClusterSecretFile() {}

    /** The file in {@code directory}, if there is one. */
    public static Optional<Path> find(Path directory) {
        return Optional.of(directory.resolve(NAME)).filter(Files::exists);
    }

    /**
     * The file in {@code directory}, which nobody else makes meanwhile; with a new secret, for its owner alone, if it
     * was missing.
     */
    public static Path findOrMake(Path directory) throws IOException {
        Path file = directory.resolve(NAME);
        if (!Files.exists(file)) {
            DurableFiles.write(file, ClusterSecret.generate(new SecureRandom()) + "\n");
        }
        return file;
    }
}
