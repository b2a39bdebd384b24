package io.shareddb.log.raft.internal;

/** The types of log entries. The numbers are part of both the segment file format and the wire format. */
public final class EntryKind {
    /** The first entry of a new leader. It has no payload. */
    public static final int NEW_TERM = 0;

    /** An entry whose payload belongs to the application. */
    public static final int APPLICATION = 1;

    /** A membership change. */
    public static final int MEMBERS = 2;

    private EntryKind() {}
}
