package io.shareddb.log.raft;

import io.microraft.impl.log.RaftLog;
import io.microraft.impl.state.RaftState;
import io.shareddb.log.LogListener;
import io.shareddb.log.LogStart;
import io.shareddb.log.Position;
import java.nio.ByteBuffer;

/** Takes a snapshot from which a new log can start without any earlier entries. Stateless; log thread only. */
final class CurrentSnapshot {
    private CurrentSnapshot() {}

    /** Returns a snapshot at the last entry delivered to {@code listener}. */
    static LogStart of(RaftState state, LogListener listener) {
        long index = state.lastApplied();
        ByteBuffer snapshot = listener.takeSnapshot();
        ByteBuffer payload =
                ByteBuffer.allocate(snapshot.remaining()).put(snapshot).flip();
        return new LogStart(
                new Position(termOf(state.log(), index), index),
                MemberChanges.members(state.committedGroupMembers()),
                payload.asReadOnlyBuffer());
    }

    /** Returns the term of an entry that is in memory or is the last entry of the latest snapshot. */
    static int termOf(RaftLog raftLog, long index) {
        if (index == 0) {
            return 0;
        }
        return raftLog.snapshotIndex() == index
                ? raftLog.snapshotEntry().getTerm()
                : raftLog.getLogEntry(index).getTerm();
    }
}
