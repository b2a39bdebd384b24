package io.shareddb.api.admin.monitor;

import io.shareddb.api.admin.JsonBytes;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * One message to the subscribers of a {@link ClusterMonitor}.
 *
 * @param data the payload as JSON
 * @param id the ID with which a subscription resumes after this message; null if the message is never replayed
 * @param replaced whether the next message of the same name supersedes this one
 */
public record StreamMessage(
        String name, String data, @Nullable String id, boolean replaced) {
    static StreamMessage of(String name, Object data, @Nullable String id, boolean replaced) {
        return new StreamMessage(name, new String(JsonBytes.of(data), StandardCharsets.UTF_8), id, replaced);
    }
}
