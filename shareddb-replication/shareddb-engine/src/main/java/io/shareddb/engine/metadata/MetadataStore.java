package io.shareddb.engine.metadata;

import io.shareddb.engine.admin.Freshness;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The replicated storage for the cluster's own data. Callers hash or encrypt sensitive values before they store them.
 *
 * <p>All parts are thread-safe. Unless documented otherwise, a method blocks, and throws a
 * {@link io.shareddb.engine.admin.ProblemException} if the store is unavailable. A write is atomic and returns once a
 * quorum has stored it. A read without a {@link Freshness} falls back to this node's data if there is no leader. A
 * <em>background</em> write neither blocks nor throws, and may be lost. Times are milliseconds since the Unix epoch.
 */
public interface MetadataStore extends AutoCloseable {
    /** The database that is reserved for the metadata. */
    String DATABASE = "shareddb";

    TokenRecords tokens();

    LogoutRecords logouts();

    IdempotencyRecords idempotencyKeys();

    SecretRecords secrets();

    AuditRecords audit();

    /** Discards pending background writes. */
    @Override
    void close();

    /** The API tokens in a {@link MetadataStore}, which holds only their hashes. */
    interface TokenRecords {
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
        Optional<Token> find(String hash, Freshness freshness);

        /** Stores a token that has not been used yet. */
        void add(String hash, Token token);

        /** Records the time of the last use in the background. */
        void recordUse(String hash, long usedMillis);

        /** Deletes a token. Returns false if the token did not exist. */
        boolean delete(String id);
    }

    /** The browser sessions in a {@link MetadataStore} that were logged out before their cookies expired. */
    interface LogoutRecords {
        /** Adds a session and deletes those that expired before {@code nowMillis}, in the background. */
        void add(String sessionId, long expiresMillis, long nowMillis);

        /** Returns the expiry times by session ID. */
        Map<String, Long> read(Freshness freshness);
    }

    /** The idempotency keys in a {@link MetadataStore}, each with an encrypted value. */
    interface IdempotencyRecords {
        /** Stores a key with its value. Returns false, and changes nothing, if the key already exists. */
        boolean putIfAbsent(String id, byte[] ciphertext, long expiresMillis);

        /** Returns the latest committed value. Requires a leader. */
        Optional<byte[]> find(String id);

        /** Replaces the value if the key exists. */
        void update(String id, byte[] ciphertext);

        void delete(String id);

        /** Deletes a limited number of keys that expired before {@code nowMillis}, in the background. */
        void deleteExpired(long nowMillis);
    }

    /** The encrypted secrets in a {@link MetadataStore}. The versions of a secret are numbered from 1. */
    interface SecretRecords {
        /**
         * The latest version of a secret, without its value.
         *
         * @param readMillis 0 if this version was never read
         */
        record Summary(
                String name,
                int version,
                long changedMillis,
                String changedBy,
                long readMillis,
                @Nullable String readBy) {}

        /**
         * One stored version.
         *
         * @param readMillis 0 if this version was never read
         */
        @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
        record Version(
                String name, int version, byte[] sealed, String changedBy, long changedMillis, long readMillis) {}

        /** The content of a new version. */
        @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
        record Content(byte[] sealed, String changedBy, long changedMillis) {}

        /** Returns all secrets, ordered by name. */
        List<Summary> list();

        /** Returns every version of every secret. */
        List<Version> allVersions();

        /** Returns one version, or the latest if {@code version} is 0. */
        Optional<Version> find(String name, int version);

        /**
         * Adds the next version and returns its number.
         *
         * @param keptVersions the number of versions to keep, including the new one
         * @param content receives the new number; is called again if the write is retried
         */
        int add(String name, int keptVersions, IntFunction<Content> content);

        /** Replaces the encrypted value of a version, if that version exists. */
        void replaceCiphertext(String name, int version, byte[] sealed);

        /** Records the last read of a version in the background. */
        void recordRead(String name, int version, String reader, long readMillis);

        /** Deletes all versions. Returns false if the secret did not exist. */
        boolean delete(String name);
    }

    /** The audit log in a {@link MetadataStore}: a hash chain of entries, numbered from 1, and its head. */
    interface AuditRecords {
        /** The hash that precedes the first entry. */
        String START_HASH = "0".repeat(64);

        /** One stored entry. {@code text} is JSON. */
        record Entry(long number, String hash, String text) {}

        /** The number and hash of the last entry. {@code seal} authenticates both, and may be empty. */
        @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
        record Head(long number, String hash, byte[] seal) {
            /** The head of an empty log. */
            public static final Head NONE = new Head(0, START_HASH, new byte[0]);
        }

        /** Entries to append, and the head that follows them. */
        record Batch(List<Entry> entries, Head head) {}

        Head head();

        /**
         * Appends a batch while the head is locked against other writers.
         *
         * @param batch receives the current head; is called again if the write is retried
         */
        void append(Function<Head, Batch> batch);

        /** Replaces the head of a log that is not empty, under the same lock and retry rule as {@link #append}. */
        void updateHead(UnaryOperator<Head> update);

        /** Returns up to {@code limit} entries before entry {@code number}, newest first. */
        List<Entry> before(long number, int limit);

        /** Returns up to {@code limit} entries after entry {@code number}, oldest first. */
        List<Entry> after(long number, int limit);
    }
}
