package io.shareddb.log.raft;

import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry.LogEntryBuilder;

/** A model factory that uses MicroRaft's default messages, but {@link RaftEntry} for log entries. */
final class RaftModels extends DefaultRaftModelFactory {
    @Override
    public LogEntryBuilder createLogEntryBuilder() {
        return new RaftEntry();
    }
}
