package io.shareddb.engine.metadata;

import java.util.Map;

/** The browser sessions in a {@link MetadataStore} that were logged out before their cookies expired. */
public interface LogoutRecords {
    /** Adds a session and deletes those that expired before {@code nowMillis}, in the background. */
    void add(String sessionId, long expiresMillis, long nowMillis);

    /** Returns the expiry times by session ID. Reads this node's data without waiting for replication. */
    Map<String, Long> readLocally();
}
