package io.shareddb.api.admin.backup.store;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.engine.backup.DumpException;
import io.shareddb.log.io.BulkInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * A backup and the stores that hold it.
 *
 * @param backup the {@linkplain Backup#summary summary} of the manifest
 * @param stores at least one store, the nearest first
 */
public record StoredBackup(Backup backup, List<BackupStore> stores) {
    private static final int ATTEMPTS_PER_STORE = 3;

    private interface StoreRequest<T> {
        T execute(BackupStore store) throws IOException;
    }

    /** Reads the full manifest, including its table checksums and its configuration. */
    public Backup manifest() throws IOException {
        return tryEachStore(store -> store.manifest(backup.id()));
    }

    /** Returns the JSON representation that the API uses. */
    public ObjectNode view() {
        return ClusterJson.mapper()
                .<ObjectNode>valueToTree(backup)
                .putPOJO("locations", stores.stream().map(BackupStore::name).toList());
    }

    public void delete() throws IOException {
        for (BackupStore store : stores) {
            store.delete(backup);
        }
    }

    /**
     * Opens a byte range of the backup's file. The stream holds no resources.
     *
     * @param from the start offset, inclusive
     * @param to the end offset, exclusive
     * @param progress receives the current offset after each read
     */
    public InputStream open(long from, long to, LongConsumer progress) {
        return new BulkInputStream() {
            private ByteBuffer chunk = ByteBuffer.allocate(0);
            private long position = from;

            @Override
            protected int readBulk(byte[] buffer, int offset, int length) throws IOException {
                if (position >= to) {
                    return -1;
                }
                if (!chunk.hasRemaining()) {
                    chunk = tryEachStore(store -> readChunk(store, position));
                }
                int bytesRead = (int) Math.min(to - position, Math.min(length, chunk.remaining()));
                chunk.get(buffer, offset, bytesRead);
                position += bytesRead;
                progress.accept(position);
                return bytesRead;
            }
        };
    }

    private ByteBuffer readChunk(BackupStore store, long offset) throws IOException {
        byte[] bytes = store.read(backup, offset);
        if (bytes.length == 0) {
            throw new DumpException(
                    backup.file() + " is truncated: it has " + offset + " of " + backup.bytes() + " bytes");
        }
        return ByteBuffer.wrap(bytes);
    }

    private <T> T tryEachStore(StoreRequest<T> request) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return request.execute(stores.get((attempt - 1) % stores.size()));
            } catch (IOException e) {
                if (attempt == ATTEMPTS_PER_STORE * stores.size()) {
                    throw e;
                }
            }
        }
    }
}
