package io.shareddb.api.admin.backup.archive;

import io.shareddb.cluster.member.StateStore;
import java.util.Optional;

/** The last target in which a leader has reported an archive. Each node stores it, so that it notices its absence. */
public record KnownTarget(String name) {
    private static final String DOCUMENT_NAME = "archive";

    public static Optional<String> read(StateStore store) {
        return store.readRecord(DOCUMENT_NAME, KnownTarget.class, "delete the file")
                .map(KnownTarget::name);
    }

    public void write(StateStore store) {
        if (!read(store).equals(Optional.of(name))) {
            store.writeRecord(DOCUMENT_NAME, this);
        }
    }
}
