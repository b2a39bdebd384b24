package io.shareddb.node.layout;

import io.shareddb.engine.spi.EngineProvider;
import io.shareddb.log.io.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Optional;

/**
 * Records the engine family of a data directory. A node of another family could read neither the log nor the engine's
 * files, and might replace them as damaged. Stateless.
 */
public final class FamilyFile {
    private FamilyFile() {}

    /** Returns the family that last used the directory, or empty if the directory is new. */
    public static Optional<EngineProvider> read(NodeLayout layout) throws IOException {
        if (!Files.exists(layout.family())) {
            // Versions with only the default family did not write the file.
            return Files.exists(layout.log()) ? Optional.of(EngineProvider.find("")) : Optional.empty();
        }
        String name = new String(Files.readAllBytes(layout.family()), StandardCharsets.UTF_8).strip();
        try {
            return Optional.of(EngineProvider.find(name));
        } catch (IllegalArgumentException e) {
            throw new IOException(layout.family() + ": unknown engine family (expected: " + e.getMessage() + ")", e);
        }
    }

    /**
     * Records {@code family}. The family may change until the node has created its log.
     *
     * @throws IOException if the directory holds the log of another family
     */
    public static void claim(NodeLayout layout, String family) throws IOException {
        String previous = read(layout).map(EngineProvider::name).orElse("");
        if (previous.equals(family)) {
            return;
        }
        if (Files.exists(layout.log())) {
            throw new IOException("ENGINE_FAMILY: " + family + " (expected: " + previous
                    + ", the family of the data in " + layout.directory() + "; another family needs a new DATA_DIR)");
        }
        DurableFiles.write(layout.family(), family + "\n");
    }
}
