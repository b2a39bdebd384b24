package io.shareddb.api.admin.metadata;

import java.util.Map;

/** The browser sessions in a {@link MetadataStore} that were ended before their cookies expire. */
public interface LogoutRecords {
    /** Adds a session and deletes those that expired before {@code nowMillis}, in the background. */
    void add(String sessionId, long expiresMillis, long nowMillis);

    /** Returns the expiry times by session ID from this node's copy, without waiting for replication. */
    Map<String, Long> readLocally();
}
