package io.shareddb.engine.mongodb.backup;

import io.shareddb.engine.backup.TableChecksum;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.log.io.Sha256;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import org.bson.RawBsonDocument;

/** Computes the checksum of a collection's exact bytes, and reports the progress. Not thread-safe. */
final class Tally {
    private static final int REPORT_INTERVAL_BYTES = 1 << 20;

    private final Definition collection;
    private final TaskContext task;
    private final String phase;
    private final long estimatedCount;
    private final MessageDigest digest = Sha256.newDigest();
    private long count;
    private long sum;
    private long unreportedBytes;

    /** Starts a tally. An {@code estimatedCount} of 0 leaves the task's percentage unchanged. */
    Tally(Definition collection, long estimatedCount, TaskContext task, String verb) throws IOException {
        this.collection = collection;
        this.estimatedCount = estimatedCount;
        this.task = task;
        this.phase = verb + " " + collection.namespace().visible();
        task.report(phase, count, estimatedCount);
    }

    void add(RawBsonDocument document) throws IOException {
        ByteBuffer bytes = document.getByteBuffer().asNIO();
        unreportedBytes += bytes.remaining();
        digest.update(bytes);
        // Only a capped collection guarantees the order of its documents.
        sum = (collection.isCapped() ? 31 * sum : sum)
                + ByteBuffer.wrap(digest.digest()).getLong();
        count++;
        if (unreportedBytes >= REPORT_INTERVAL_BYTES) {
            unreportedBytes = 0;
            task.report(phase, count, estimatedCount);
        }
    }

    TableChecksum result() {
        Namespace namespace = collection.namespace();
        return new TableChecksum(namespace.database(), namespace.name(), count, Long.toHexString(sum), null);
    }
}
