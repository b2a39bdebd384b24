package io.shareddb.engine.metadata;

import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** The audit log in a {@link MetadataStore}: a hash chain of entries, numbered from 1, and its head. */
public interface AuditRecords {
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
