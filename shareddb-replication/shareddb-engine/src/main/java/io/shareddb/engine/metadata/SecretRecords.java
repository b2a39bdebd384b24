package io.shareddb.engine.metadata;

import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** The encrypted secrets in a {@link MetadataStore}. The versions of a secret are numbered from 1. */
public interface SecretRecords {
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
    record Version(String name, int version, byte[] sealed, String changedBy, long changedMillis, long readMillis) {}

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
