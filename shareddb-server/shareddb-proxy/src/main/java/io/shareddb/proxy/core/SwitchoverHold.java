package io.shareddb.proxy.core;

import io.shareddb.engine.role.RoleView;
import java.util.function.Supplier;

/**
 * Decides whether one command waits while this node's switchover lets the open transactions finish. A proxy only
 * classifies the command.
 *
 * <p>An application may need a second connection before it ends its transaction. The switchover therefore
 * {@linkplain #admit admits} held commands for as long as it waits for a transaction or a lock. The session must count
 * as busy while an admitted command waits to be sent. Event loop only.
 */
public final class SwitchoverHold {
    /** The effect of a command on a switchover, from the least to the most obstructive. */
    public enum Kind {
        /** Continues the session's open transaction, or may release its recent lock. The command is never held. */
        CONTINUATION,
        /** A login, a setting, a read or a change of rows, which leaves no transaction or lock behind. */
        BRIEF,
        /** May begin a transaction or take a lock. */
        OPENING,
        /** DDL, maintenance or a bulk load, which may outlast the switchover. The command is never admitted. */
        LENGTHY
    }

    private boolean admitted;

    /**
     * Returns whether the command must wait.
     *
     * @param kind classifies the command, and is called only during a switchover
     */
    public boolean blocks(RoleView role, Supplier<Kind> kind) {
        return role.writable() && role.switching() && !admitted && kind.get() != Kind.CONTINUATION;
    }

    /**
     * Lets a held command pass if its kind allows that. Returns whether this call has admitted the command.
     *
     * @param nested whether an open transaction probably waits for this very command
     */
    public boolean admit(Kind kind, boolean nested) {
        if (admitted) {
            return false;
        }
        admitted = switch (kind) {
            case BRIEF -> true;
            case OPENING -> nested;
            case CONTINUATION, LENGTHY -> false;
        };
        return admitted;
    }

    public boolean isAdmitted() {
        return admitted;
    }
}
