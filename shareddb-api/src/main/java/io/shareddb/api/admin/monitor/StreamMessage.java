package io.shareddb.api.admin.monitor;

import io.shareddb.api.admin.Json;
import io.shareddb.api.admin.operation.Operation;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * One message to the subscribers of a {@link ClusterMonitor}.
 *
 * @param data the payload as JSON
 * @param id the ID with which a subscription resumes after this message; null if the message is never replayed
 * @param skippable whether the next message of the same name supersedes this one
 */
public record StreamMessage(
        String name, String data, @Nullable String id, boolean skippable) {
    static StreamMessage of(String name, Object data, @Nullable String id, boolean skippable) {
        return new StreamMessage(name, new String(Json.toBytes(data), StandardCharsets.UTF_8), id, skippable);
    }

    static StreamMessage of(ClusterEvent event) {
        return of("event", event, event.id(), false);
    }

    static StreamMessage of(Operation operation) {
        return of("operation", operation, null, false);
    }
}
