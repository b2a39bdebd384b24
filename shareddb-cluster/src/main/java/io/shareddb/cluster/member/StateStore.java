package io.shareddb.cluster.member;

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
}
