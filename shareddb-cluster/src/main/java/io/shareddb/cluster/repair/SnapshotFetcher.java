package io.shareddb.cluster.repair;

import io.shareddb.cluster.member.Member;
import io.shareddb.engine.snapshot.SnapshotFormat;
import java.io.IOException;
import java.io.InputStream;

/** Fetches a snapshot of another node's engine. Thread-safe. */
@FunctionalInterface
public interface SnapshotFetcher {
    /**
     * Requests a snapshot from {@code donor} and waits until the transfer starts.
     *
     * @return the output of the donor's snapshot source, on which reads fail if the transfer is interrupted; the caller
     *     must close it, and may do so early to abort
     * @throws IOException if the donor provides no snapshot; the message states why
     */
    InputStream open(Member donor, SnapshotFormat format) throws IOException;
}
