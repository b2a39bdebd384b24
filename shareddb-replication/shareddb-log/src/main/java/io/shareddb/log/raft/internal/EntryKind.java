package io.shareddb.log.raft.internal;

/** What a record in a segment file or a message is; the numbers are part of both formats. */
public final class EntryKind {
    /** The first entry of a leader; no payload. */
    public static final int NEW_TERM = 0;

    /** The application's bytes. */
    public static final int APPLICATION = 1;

    /** A change of members. */
    public static final int MEMBERS = 2;

    private EntryKind() {}
}
