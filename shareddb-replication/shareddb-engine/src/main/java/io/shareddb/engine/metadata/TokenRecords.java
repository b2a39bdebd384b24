package io.shareddb.engine.metadata;

import java.util.List;
import java.util.Optional;

/** The API tokens in a {@link MetadataStore}, which holds only their hashes. */
public interface TokenRecords {
    /**
     * One stored token.
     *
     * @param expiresMillis 0 if the token never expires
     * @param usedMillis 0 if the token was never used
     */
    record Token(
            String id,
            String name,
            String scope,
            String createdBy,
            long createdMillis,
            long expiresMillis,
            long usedMillis) {}

    /** Returns all tokens, newest first. */
    List<Token> list();

    /** Returns the token with this hash, even if it has expired. */
    Optional<Token> find(String hash);

    /** Stores a token that has not been used yet. */
    void add(String hash, Token token);

    /** Records the time of the last use in the background. */
    void recordUse(String hash, long usedMillis);

    /** Deletes a token. Returns false if the token did not exist. */
    boolean delete(String id);
}
