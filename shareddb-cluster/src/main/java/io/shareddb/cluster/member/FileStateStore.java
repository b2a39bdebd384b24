package io.shareddb.cluster.member;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.shareddb.log.io.DurableFiles;
import io.shareddb.log.io.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Stores documents as JSON files in one directory. Thread-safe.
 *
 * <p>Each file has the form <code>{"content": …, "sha256": "…"}</code>. The checksum covers the content as compact
 * JSON, in field order. A write creates and syncs a temporary file, renames it, and then syncs the directory.
 */
public final class FileStateStore implements StateStore {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path directory;

    /**
     * Creates a store in {@code directory}, and creates the directory if it is missing.
     *
     * @throws StateException if the directory cannot be created
     */
    public FileStateStore(Path directory) {
        this.directory = directory;
        try {
            DurableFiles.createDirectories(directory);
        } catch (IOException e) {
            throw new StateException("data directory " + directory + ": cannot be created", e);
        }
    }

    @Override
    public synchronized Optional<String> read(String name) {
        Path file = file(name);
        try {
            JsonNode document = JSON.readTree(Files.readString(file));
            JsonNode content = document.path("content");
            String text = JSON.writeValueAsString(content);
            if (!content.isObject()
                    || !Sha256.hex(text).equals(document.path("sha256").asText())) {
                throw new StateException(
                        file + ": damaged, its checksum does not match (restore the file, or empty the data"
                                + " directory so that the node starts as a new one)");
            }
            return Optional.of(text);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (JsonProcessingException e) {
            throw new StateException(file + ": damaged, not JSON (restore the file, or empty the data directory)", e);
        } catch (IOException e) {
            throw new StateException(file + ": cannot be read", e);
        }
    }

    @Override
    public synchronized void write(String name, String json) {
        Path file = file(name);

        try {
            JsonNode content = JSON.readTree(json);
            ObjectNode document = JSON.createObjectNode();
            document.set("content", content);
            document.put("sha256", Sha256.hex(JSON.writeValueAsString(content)));
            DurableFiles.write(file, JSON.writerWithDefaultPrettyPrinter().writeValueAsString(document));
        } catch (IOException e) {
            throw new StateException(file + ": cannot be written", e);
        }
    }

    @Override
    public String describe(String name) {
        return file(name).toString();
    }

    private Path file(String name) {
        return directory.resolve(name + ".json");
    }
}
