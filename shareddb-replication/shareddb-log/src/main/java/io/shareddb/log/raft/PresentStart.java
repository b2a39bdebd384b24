package io.shareddb.log.raft;

import io.microraft.impl.log.RaftLog;
import io.microraft.impl.state.RaftState;
import io.shareddb.log.LogListener;
import io.shareddb.log.LogStart;
import io.shareddb.log.Position;
import java.nio.ByteBuffer;

/** Takes a snapshot from which a new log can start without any earlier entries. Stateless; log thread only. */
final class PresentStart {
    private PresentStart() {}

    /** Returns a snapshot at the last entry delivered to {@code listener}. */
    static LogStart of(RaftState state, LogListener listener) {
        long index = state.lastApplied();
        ByteBuffer marker = listener.takeMarker();
        ByteBuffer payload = ByteBuffer.allocate(marker.remaining()).put(marker).flip();
        return new LogStart(
                new Position(termOf(state.log(), index), index),
                MemberChanges.members(state.committedGroupMembers()),
                payload.asReadOnlyBuffer());
    }

    /** Returns the term of an entry that is in memory or is the last entry of the latest snapshot. */
    static int termOf(RaftLog memory, long index) {
        if (index == 0) {
            return 0;
        }
        return memory.snapshotIndex() == index
                ? memory.snapshotEntry().getTerm()
                : memory.getLogEntry(index).getTerm();
    }
}
