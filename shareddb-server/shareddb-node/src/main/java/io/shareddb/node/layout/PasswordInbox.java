package io.shareddb.node.layout;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.shareddb.api.peer.ClusterService.PasswordRequest;
import io.shareddb.log.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges password reset requests with a running node through files, for an administrator who has lost all passwords.
 * The request is a file in the node's directory, to which only the node's user and root can write. The response is also
 * a file. Both files are readable only by the node's user. Thread-safe.
 *
 * @param layout the node's files
 */
public record PasswordInbox(NodeLayout layout) {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    /**
     * The outcome of a request.
     *
     * @param error the reason why nothing was changed, or null on success
     * @param created whether the account did not exist before
     */
    public record ResetResponse(@Nullable String error, boolean created) {}

    /** Submits a request, and discards any response to an earlier request. */
    public void submit(PasswordRequest request) throws IOException {
        Files.deleteIfExists(layout.passwordAnswer());
        write(layout.passwordRequest(), request);
    }

    /** Returns and deletes the node's response, or returns empty if there is none yet. */
    public Optional<ResetResponse> pollResponse() throws IOException {
        return readAndDelete(layout.passwordAnswer(), ResetResponse.class);
    }

    /** Withdraws the pending request. Returns false if the node has already consumed it. */
    public boolean withdraw() throws IOException {
        return Files.deleteIfExists(layout.passwordRequest());
    }

    /**
     * Returns and deletes the pending request, if any. Called by the node.
     *
     * @throws IOException if the request is unreadable or is not owned by the node's user
     */
    public Optional<PasswordRequest> pollRequest() throws IOException {
        Path file = layout.passwordRequest();
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        if (!Files.getOwner(file).equals(Files.getOwner(layout.operatorPid()))) {
            Files.delete(file);
            throw new IOException(file + " is not owned by the node's user");
        }
        return readAndDelete(file, PasswordRequest.class);
    }

    /** Writes the response to the consumed request. Called by the node. */
    public void respond(ResetResponse response) throws IOException {
        write(layout.passwordAnswer(), response);
    }

    private static <T> Optional<T> readAndDelete(Path file, Class<T> type) throws IOException {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            return Optional.of(JSON.readValue(Files.readAllBytes(file), type));
        } catch (JsonProcessingException e) {
            throw new IOException(file + " cannot be read", e); // The message omits the file's content.
        } finally {
            Files.delete(file);
        }
    }

    /** Writes the file atomically. The node's user owns it even if root writes it. */
    private void write(Path file, Object value) throws IOException {
        DurableFiles.write(file, JSON.writeValueAsBytes(value), temporaryFile -> {
            if (!Files.getOwner(temporaryFile).equals(Files.getOwner(layout.operatorPid()))) {
                Files.setOwner(temporaryFile, Files.getOwner(layout.operatorPid()));
            }
        });
    }
}
