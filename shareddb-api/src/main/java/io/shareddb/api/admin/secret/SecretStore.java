package io.shareddb.api.admin.secret;

import io.shareddb.api.admin.Problem;
import io.shareddb.api.admin.ProblemException;
import io.shareddb.api.admin.access.Sealer;
import io.shareddb.api.admin.metadata.SecretRecords;
import io.shareddb.api.admin.metadata.SecretRecords.Content;
import io.shareddb.api.admin.metadata.SecretRecords.Summary;
import io.shareddb.api.admin.metadata.SecretRecords.Version;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Stores application secrets with their most recent versions. Values are encrypted before they reach the database, so
 * that only the cluster's nodes can read them. Thread-safe; methods block.
 */
public final class SecretStore {
    static final int KEPT_VERSIONS = 10;
    private static final long NOTE_READ_MILLIS = 60_000;

    private final SecretRecords records;
    private final Sealer sealer;
    private final Clock clock;

    /**
     * The metadata of a secret, without its value.
     *
     * @param readAt the time of the last read, accurate to a minute; null if the secret was never read
     */
    public record About(
            String name,
            int version,
            String changedAt,
            String changedBy,
            @Nullable String readAt,
            @Nullable String readBy) {}

    /** One decrypted version of a secret. */
    public record Value(String name, int version, String value, String changedAt, String changedBy) {
        @Override
        public String toString() {
            return name;
        }
    }

    public SecretStore(SecretRecords records, Sealer sealer, Clock clock) {
        this.records = records;
        this.sealer = sealer;
        this.clock = clock;
    }

    private static String about(String name, int version) {
        return "secret " + version + " " + name;
    }

    public List<About> list() {
        return records.list().stream().map(SecretStore::describe).toList();
    }

    private static About describe(Summary secret) {
        return new About(
                secret.name(),
                secret.version(),
                Instant.ofEpochMilli(secret.changedMillis()).toString(),
                secret.changedBy(),
                secret.readMillis() == 0
                        ? null
                        : Instant.ofEpochMilli(secret.readMillis()).toString(),
                secret.readBy());
    }

    /**
     * Decrypts one version of a secret, and records the read.
     *
     * @param version the version number, or 0 for the latest
     */
    public Optional<Value> find(String name, int version, String reader) {
        Optional<Version> found = records.find(name, version);
        if (found.isEmpty()) {
            return Optional.empty();
        }
        Version row = found.get();
        byte[] plain = sealer.open(row.sealed(), about(name, row.version()))
                .orElseThrow(() -> new ProblemException(new Problem(
                        500,
                        "secret-unreadable",
                        "The secret cannot be decrypted",
                        name + " was encrypted with a different CLUSTER_SECRET",
                        "set CLUSTER_SECRET_PREVIOUS to the previous cluster secret, or store the secret again")));
        long now = clock.millis();
        if (now - row.readMillis() > NOTE_READ_MILLIS) {
            records.recordRead(row.name(), row.version(), reader, now);
        }
        return Optional.of(new Value(
                name,
                row.version(),
                new String(plain, StandardCharsets.UTF_8),
                Instant.ofEpochMilli(row.changedMillis()).toString(),
                row.changedBy()));
    }

    /** Stores a new version of a secret and returns its number. Versions start at 1. */
    public int put(String name, String value, String by) {
        byte[] plain = value.getBytes(StandardCharsets.UTF_8);
        return records.add(
                name,
                KEPT_VERSIONS,
                version -> new Content(sealer.seal(plain, about(name, version)), by, clock.millis()));
    }

    /** Deletes all versions of a secret. Returns false if the secret did not exist. */
    public boolean delete(String name) {
        return records.delete(name);
    }

    /**
     * Re-encrypts the versions that still use the previous cluster secret, so that it can be retired. The leader calls
     * this method periodically.
     */
    public void renew() {
        List<Version> old = records.allVersions().stream()
                .filter(row -> !sealer.isCurrent(row.sealed(), about(row.name(), row.version())))
                .toList();
        for (Version row : old) {
            String about = about(row.name(), row.version());
            Optional<byte[]> plain = sealer.open(row.sealed(), about);
            if (plain.isPresent()) {
                records.reseal(row.name(), row.version(), sealer.seal(plain.get(), about));
            }
        }
    }
}
