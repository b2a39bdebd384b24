package io.shareddb.node.layout;

import io.shareddb.engine.spi.EngineProvider;
import io.shareddb.log.io.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Optional;

/**
 * Records the format version and the engine family of a data directory, in one line such as {@code 3 mysql}. A node of
 * another version or family could not read the files, and might replace them as damaged. Stateless.
 */
public final class FormatFile {
    /** Increases with each incompatible change to the files of a node. */
    private static final String VERSION = "3";

    private FormatFile() {}

    /**
     * Returns the family that last used the directory, or empty if the directory is new. Changes no file.
     *
     * @throws IOException if the directory holds data in another format
     */
    public static Optional<EngineProvider> read(NodeLayout layout) throws IOException {
        if (!Files.exists(layout.format())) {
            if (layout.hasLog() || Files.exists(layout.identity())) {
                throw unsupported(layout, "missing");
            }
            return Optional.empty();
        }
        String line = new String(Files.readAllBytes(layout.format()), StandardCharsets.UTF_8).strip();
        if (!line.startsWith(VERSION + " ")) {
            throw unsupported(layout, "'" + line + "'");
        }
        String name = line.substring(VERSION.length() + 1);
        try {
            return Optional.of(EngineProvider.find(name));
        } catch (IllegalArgumentException e) {
            throw new IOException(layout.format() + ": unknown engine family (expected: " + e.getMessage() + ")", e);
        }
    }

    private static IOException unsupported(NodeLayout layout, String found) {
        return new IOException(layout.format() + ": " + found + " (expected: format version " + VERSION
                + "). This version of Shared DB cannot read the directory, and has not changed it. Create a backup"
                + " with the version that wrote the directory, and restore the backup into a new cluster.");
    }

    /**
     * Records {@code family}. The family may change until the node has created its log.
     *
     * @throws IOException if the directory holds data in another format, or the log of another family
     */
    public static void claim(NodeLayout layout, String family) throws IOException {
        String previous = read(layout).map(EngineProvider::name).orElse("");
        if (previous.equals(family)) {
            return;
        }
        if (layout.hasLog()) {
            throw new IOException("ENGINE_FAMILY: " + family + " (expected: " + previous
                    + ", the family of the data in " + layout.directory() + "; another family needs a new DATA_DIR)");
        }
        DurableFiles.write(layout.format(), VERSION + " " + family + "\n");
    }
}
