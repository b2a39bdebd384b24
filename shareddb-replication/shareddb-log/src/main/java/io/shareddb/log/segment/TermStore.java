package io.shareddb.log.segment;

import io.shareddb.log.LogCorruptException;
import io.shareddb.log.NodeId;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * Stores the Raft state that a node must never lose: its identity, the initial members of its cluster, the current term
 * and its vote in that term. Not thread-safe.
 *
 * <p>The state is kept in an {@link AtomicFile} with this layout:
 *
 * <pre>
 * int&lt;2&gt; version, 1 | int&lt;2&gt; length, cluster name as UTF-8 | own id | int&lt;1&gt; 1 if a voter
 * | initial members | initial voters | int&lt;8&gt; term | int&lt;1&gt; 1 if it voted, then the candidate's id
 * </pre>
 */
public final class TermStore {
    static final String FILE_NAME = "term";

    private static final short VERSION = 1;

    /**
     * The stored state.
     *
     * @param cluster the name of the cluster, at most 200 characters
     * @param self the id of this node
     * @param voting whether this node is a voter
     * @param members the initial members
     * @param voters the initial voters
     * @param term the current term, from 0
     * @param vote the candidate that this node voted for in the current term
     */
    public record State(
            String cluster,
            NodeId self,
            boolean voting,
            List<NodeId> members,
            List<NodeId> voters,
            long term,
            Optional<NodeId> vote) {}

    private final AtomicFile file;
    private Optional<State> state;

    private TermStore(AtomicFile file, Optional<State> state) {
        this.file = file;
        this.state = state;
    }

    /**
     * Loads the stored state, if there is any.
     *
     * @throws LogCorruptException if the file is corrupt, in which case the node must rejoin with a new id
     */
    public static TermStore open(Disk disk) throws IOException {
        AtomicFile file = new AtomicFile(disk, FILE_NAME);
        try {
            return new TermStore(file, file.read().map(TermStore::decode));
        } catch (BufferUnderflowException e) {
            throw new LogCorruptException(disk.describe() + "/" + FILE_NAME + " is truncated", e);
        }
    }

    /** Returns the last saved state, if there is any. */
    public Optional<State> state() {
        return state;
    }

    /** Durably saves the state, unless it is unchanged. */
    public void save(State updated) throws IOException {
        if (state.isPresent() && state.get().equals(updated)) {
            return;
        }
        file.write(encode(updated));
        state = Optional.of(updated);
    }

    private static ByteBuffer encode(State state) {
        byte[] cluster = state.cluster().getBytes(StandardCharsets.UTF_8);
        int idCount = 2 + state.members().size() + state.voters().size();
        ByteBuffer out = ByteBuffer.allocate(32 + cluster.length + idCount * NodeIdCodec.MAX_BYTES);
        out.putShort(VERSION).putShort((short) cluster.length).put(cluster);
        NodeIdCodec.write(out, state.self());
        out.put((byte) (state.voting() ? 1 : 0));
        NodeIdCodec.writeList(out, state.members());
        NodeIdCodec.writeList(out, state.voters());
        out.putLong(state.term()).put((byte) (state.vote().isPresent() ? 1 : 0));
        state.vote().ifPresent(id -> NodeIdCodec.write(out, id));
        return out.flip();
    }

    private static State decode(ByteBuffer in) {
        short version = in.getShort();
        if (version != VERSION) {
            throw new LogCorruptException(
                    "file '" + FILE_NAME + "' has version " + version + " (expected: " + VERSION + ")");
        }
        byte[] cluster = new byte[in.getShort() & 0xffff];
        in.get(cluster);
        NodeId self = NodeIdCodec.read(in);
        boolean voting = in.get() == 1;
        List<NodeId> members = NodeIdCodec.readList(in);
        List<NodeId> voters = NodeIdCodec.readList(in);
        long term = in.getLong();
        Optional<NodeId> vote = in.get() == 1 ? Optional.of(NodeIdCodec.read(in)) : Optional.empty();
        return new State(new String(cluster, StandardCharsets.UTF_8), self, voting, members, voters, term, vote);
    }
}
