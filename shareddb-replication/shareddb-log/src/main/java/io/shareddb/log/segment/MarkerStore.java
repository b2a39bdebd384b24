package io.shareddb.log.segment;

import io.shareddb.log.LogCorruptException;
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
public final class MarkerStore {
    static final String NAME = "marker";

    private static final short VERSION = 1;

    /**
     * The metadata of one snapshot.
     *
     * @param position the last entry that the snapshot covers
     * @param replaced whether the database was reseeded from another node, so that this log never held the covered
     *     entries
     * @param membersIndex the index of the membership entry, or 0 for the initial membership
     * @param members all members
     * @param voters the voting members
     * @param payload the application's data, read-only
     */
    public record Marker(
            Position position,
            boolean replaced,
            long membersIndex,
            List<NodeId> members,
            List<NodeId> voters,
            ByteBuffer payload) {}

    private final AtomicFile file;
    private Optional<Marker> marker;

    private MarkerStore(AtomicFile file, Optional<Marker> marker) {
        this.file = file;
        this.marker = marker;
    }

    /**
     * Loads the stored metadata, if there is any.
     *
     * @throws LogCorruptException if the file is corrupt
     */
    public static MarkerStore open(Disk disk) throws IOException {
        AtomicFile file = new AtomicFile(disk, NAME);
        try {
            return new MarkerStore(file, file.read().map(MarkerStore::decode));
        } catch (BufferUnderflowException e) {
            throw new LogCorruptException(disk.describe() + "/" + NAME + " is truncated", e);
        }
    }

    /** Returns the latest snapshot metadata, if there is any. */
    public Optional<Marker> marker() {
        return marker;
    }

    /** Durably replaces the metadata. The entries that it covers must already be durable. */
    public void save(Marker changed) throws IOException {
        file.write(encode(changed));
        marker = Optional.of(changed);
    }

    private static ByteBuffer encode(Marker marker) {
        int ids = marker.members().size() + marker.voters().size();
        ByteBuffer out = ByteBuffer.allocate(64 + ids * 41 + marker.payload().remaining());
        out.putShort(VERSION)
                .putLong(marker.position().term())
                .putLong(marker.position().index());
        out.put((byte) (marker.replaced() ? 1 : 0)).putLong(marker.membersIndex());
        Names.writeList(out, marker.members());
        Names.writeList(out, marker.voters());
        out.putInt(marker.payload().remaining()).put(marker.payload().duplicate());
        return out.flip();
    }

    private static Marker decode(ByteBuffer in) {
        short version = in.getShort();
        if (version != VERSION) {
            throw new LogCorruptException(
                    "file '" + NAME + "' has version " + version + " (expected: " + VERSION + ")");
        }
        long term = in.getLong();
        Position position = new Position(term, in.getLong());
        boolean replaced = in.get() == 1;
        long membersIndex = in.getLong();
        List<NodeId> members = Names.readList(in);
        List<NodeId> voters = Names.readList(in);
        int length = in.getInt();
        if (length != in.remaining()) {
            throw new LogCorruptException("file '" + NAME + "' has a wrong length");
        }
        return new Marker(
                position, replaced, membersIndex, members, voters, in.slice().asReadOnlyBuffer());
    }
}
