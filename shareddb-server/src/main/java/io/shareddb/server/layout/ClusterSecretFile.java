package io.shareddb.server.layout;

import io.shareddb.cluster.member.ClusterSecret;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.Set;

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
            write(file, ClusterSecret.generate(new SecureRandom()) + "\n");
        }
        return file;
    }

    /** Whole or not at all: with a part of it a node would be a stranger to the others. */
    private static void write(Path file, String text) throws IOException {
        Path draft = file.resolveSibling(NAME + ".new");
        Files.deleteIfExists(draft);
        var ownerOnly = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
        Set<StandardOpenOption> options = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try (FileChannel channel = FileChannel.open(draft, options, ownerOnly)) {
            channel.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII)));
            channel.force(true);
        }
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
