package io.shareddb.node.layout;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.shareddb.cluster.peer.PasswordRequest;
import io.shareddb.log.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How somebody who has lost all passwords asks a running node for a new one: with a file in the node's directory, which
 * only the node's own user and root can write there. The answer is a file as well; both are readable by that user
 * alone. Thread-safe.
 *
 * @param layout of the node
 */
public record PasswordInbox(NodeLayout layout) {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    /**
     * What became of a request.
     *
     * @param error why nothing was changed; null if it was done
     * @param created there was no such account before
     */
    public record Answer(@Nullable String error, boolean created) {}

    /** Asks; an answer to an earlier request is forgotten. */
    public void ask(PasswordRequest request) throws IOException {
        Files.deleteIfExists(layout.passwordAnswer());
        write(layout.passwordRequest(), request);
    }

    /** The node's answer, once it is there. It is taken away. */
    public Optional<Answer> answer() throws IOException {
        return take(layout.passwordAnswer(), Answer.class);
    }

    /** Gives up a request that the node has not taken; false if it has. */
    public boolean withdraw() throws IOException {
        return Files.deleteIfExists(layout.passwordRequest());
    }

    /** For the node: a request, once there is one. It is taken away. */
    public Optional<PasswordRequest> request() throws IOException {
        Path file = layout.passwordRequest();
        if (Files.exists(file) && !Files.getOwner(file).equals(Files.getOwner(layout.operatorPid()))) {
            Files.delete(file);
            throw new IOException(file + " is not owned by the node's user");
        }
        return take(file, PasswordRequest.class);
    }

    /** For the node: answers the request that it took. */
    public void reply(Answer answer) throws IOException {
        write(layout.passwordAnswer(), answer);
    }

    private static <T> Optional<T> take(Path file, Class<T> type) throws IOException {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            return Optional.of(JSON.readValue(Files.readAllBytes(file), type));
        } catch (JsonProcessingException e) {
            throw new IOException(file + " cannot be read", e); // without its content
        } finally {
            Files.delete(file);
        }
    }

    /** Whole or not at all, and the node's even if root writes it. */
    private void write(Path file, Object value) throws IOException {
        DurableFiles.write(file, JSON.writeValueAsBytes(value), draft -> {
            if (!Files.getOwner(draft).equals(Files.getOwner(layout.operatorPid()))) {
                Files.setOwner(draft, Files.getOwner(layout.operatorPid()));
            }
        });
    }
}
