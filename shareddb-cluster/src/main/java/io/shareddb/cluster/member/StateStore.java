package io.shareddb.cluster.member;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.util.Optional;

/** Stores small named documents durably. Each document is replaced atomically. Thread-safe. */
public interface StateStore {
    /**
     * Reads a document.
     *
     * @return the last content written, or empty if the document was never written
     * @throws StateException if the document is damaged or cannot be read
     */
    Optional<String> read(String name);

    /** Replaces a document. The new content is durable when this method returns. */
    void write(String name, String json);

    /** Returns the location of the document, for use in messages. */
    String describe(String name);

    /**
     * Reads a document into a record.
     *
     * @param remedy the advice for the error message if the document has another format
     * @return the last record written, or empty if the document was never written
     * @throws StateException if the document is damaged, cannot be read or has another format
     */
    default <T> Optional<T> readRecord(String name, Class<T> type, String remedy) {
        return read(name).map(json -> {
            try {
                return ClusterJson.mapper().readValue(json, type);
            } catch (JsonProcessingException e) {
                throw new StateException(describe(name) + ": unsupported format (" + remedy + ")", e);
            }
        });
    }

    /** Replaces a document with the JSON form of {@code value}, which is durable when this method returns. */
    default void writeRecord(String name, Record value) {
        try {
            write(name, ClusterJson.mapper().writeValueAsString(value));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot convert the document " + name + " to JSON", e);
        }
    }
}
