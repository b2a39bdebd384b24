package io.shareddb.log.segment;

import io.shareddb.log.LogCorruptException;
import io.shareddb.log.LogStart;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import io.shareddb.log.Position;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Stores the metadata of the latest snapshot, from which a restart begins: a log position, the membership at that
 * position, and a small application payload. Not thread-safe.
 *
 * <p>The metadata is kept in an {@link AtomicFile} with this layout:
 *
 * <pre>
 * int&lt;2&gt; version, 1 | int&lt;8&gt; term | int&lt;8&gt; index | int&lt;1&gt; 1 if reseeded from another node
 * | int&lt;8&gt; index of the membership entry | members | voters | int&lt;4&gt; length, application payload
 * </pre>
 */
public final class SnapshotMetadataStore {
    static final String FILE_NAME = "marker";

    private static final short VERSION = 1;

    /**
     * The metadata of one snapshot.
     *
     * @param position the last entry that the snapshot covers
     * @param reseeded whether the database was reseeded from another node, so that this log never held the covered
     *     entries
     * @param membersIndex the index of the membership entry, or 0 for the initial membership
     * @param members all members
     * @param voters the voting members
     * @param payload the application's data, read-only
     */
    public record StoredSnapshot(
            Position position,
            boolean reseeded,
            long membersIndex,
            List<NodeId> members,
            List<NodeId> voters,
            ByteBuffer payload) {

        public LogStart toLogStart() {
            return new LogStart(position, new Members(membersIndex, members, voters), payload.asReadOnlyBuffer());
        }
    }

    private final AtomicFile file;
    private Optional<StoredSnapshot> metadata;

    private SnapshotMetadataStore(AtomicFile file, Optional<StoredSnapshot> metadata) {
        this.file = file;
        this.metadata = metadata;
    }

    /**
     * Loads the stored metadata, if there is any.
     *
     * @throws LogCorruptException if the file is corrupt
     */
    public static SnapshotMetadataStore open(Disk disk) throws IOException {
        AtomicFile file = new AtomicFile(disk, FILE_NAME);
        try {
            return new SnapshotMetadataStore(file, file.read().map(SnapshotMetadataStore::decode));
        } catch (BufferUnderflowException e) {
            throw new LogCorruptException(disk.describe() + "/" + FILE_NAME + " is truncated", e);
        }
    }

    /** Returns the latest snapshot metadata, if there is any. */
    public Optional<StoredSnapshot> metadata() {
        return metadata;
    }

    /** Returns the last entry that the snapshot covers, or {@link Position#START} if there is no snapshot. */
    public Position position() {
        return metadata.map(StoredSnapshot::position).orElse(Position.START);
    }

    /** Returns whether the snapshot comes from a reseed. */
    public boolean isReseeded() {
        return metadata.map(StoredSnapshot::reseeded).orElse(false);
    }

    /** Durably replaces the metadata. The entries that it covers must already be durable. */
    public void save(StoredSnapshot updated) throws IOException {
        file.write(encode(updated));
        metadata = Optional.of(updated);
    }

    private static ByteBuffer encode(StoredSnapshot metadata) {
        int idCount = metadata.members().size() + metadata.voters().size();
        ByteBuffer out = ByteBuffer.allocate(
                64 + idCount * NodeIdCodec.MAX_BYTES + metadata.payload().remaining());
        out.putShort(VERSION)
                .putLong(metadata.position().term())
                .putLong(metadata.position().index());
        out.put((byte) (metadata.reseeded() ? 1 : 0)).putLong(metadata.membersIndex());
        NodeIdCodec.writeList(out, metadata.members());
        NodeIdCodec.writeList(out, metadata.voters());
        out.putInt(metadata.payload().remaining()).put(metadata.payload().duplicate());
        return out.flip();
    }

    private static StoredSnapshot decode(ByteBuffer in) {
        short version = in.getShort();
        if (version != VERSION) {
            throw new LogCorruptException(
                    "file '" + FILE_NAME + "' has version " + version + " (expected: " + VERSION + ")");
        }
        long term = in.getLong();
        Position position = new Position(term, in.getLong());
        boolean reseeded = in.get() == 1;
        long membersIndex = in.getLong();
        List<NodeId> members = NodeIdCodec.readList(in);
        List<NodeId> voters = NodeIdCodec.readList(in);
        int length = in.getInt();
        if (length != in.remaining()) {
            throw new LogCorruptException("file '" + FILE_NAME + "' has a wrong length");
        }
        return new StoredSnapshot(
                position, reseeded, membersIndex, members, voters, in.slice().asReadOnlyBuffer());
    }
}
