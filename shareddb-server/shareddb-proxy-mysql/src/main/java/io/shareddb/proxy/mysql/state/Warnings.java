package io.shareddb.proxy.mysql.state;

import io.shareddb.protocol.packet.TextResult;
import io.shareddb.proxy.mysql.backend.ConnectionRole;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks where a session's warnings and errors are. A plain server has one such list per session, which outlasts some
 * commands. Here each backend has a list of its own, and the proxy raises errors that no backend sees. Event loop only.
 *
 * @see "MySQL Reference Manual: How the Diagnostics Area is Cleared and Populated"
 */
public final class Warnings {
    private static final int BYTES_PER_WARNING = 1024;

    private final Set<ConnectionRole> nonEmpty = EnumSet.noneOf(ConnectionRole.class);
    private boolean present;
    private @Nullable ConnectionRole owner;
    private @Nullable TextResult copy;

    /** Returns whether the session has warnings or an error that the client may query. */
    public boolean arePresent() {
        return present;
    }

    /** Returns whether the session has warnings, and the backend with {@code role} holds them. */
    public boolean areOn(ConnectionRole role) {
        return owner == role;
    }

    public boolean areOnABackend() {
        return owner != null;
    }

    /** Returns whether the session has no warnings, but the backend with {@code role} may still list earlier ones. */
    public boolean areStaleOn(ConnectionRole role) {
        return !present && nonEmpty.contains(role);
    }

    /** Returns the session's warnings as {@code SHOW WARNINGS} lists them, if the proxy holds them. */
    public Optional<TextResult> copy() {
        return Optional.ofNullable(copy);
    }

    /** Records that the client receives warnings or an error from the backend with {@code role}. */
    public void onRaised(ConnectionRole role) {
        nonEmpty.add(role);
        present = true;
        owner = role;
        copy = null;
    }

    /** Records that a command has emptied the list on the backend with {@code role}. */
    public void onCleared(ConnectionRole role) {
        nonEmpty.remove(role);
        clear();
    }

    /** Records that a command on the backend with {@code role} may have emptied its list. Only that backend knows. */
    public void onMaybeCleared(ConnectionRole role) {
        if (owner != role) {
            owner = null;
            copy = null;
        }
    }

    /** Records that the list on the backend with {@code role} has changed without the client's knowledge. */
    public void onReplaced(ConnectionRole role) {
        nonEmpty.add(role);
        forget(role);
    }

    /** Records that the backend with {@code role} no longer holds the session's warnings. */
    void forget(ConnectionRole role) {
        if (owner == role) {
            owner = null;
        }
    }

    /** Empties the session's list without a command to a backend. */
    public void clear() {
        present = false;
        owner = null;
        copy = null;
    }

    /** Makes {@code rows} the session's list, which then no backend holds. */
    public void save(TextResult rows) {
        present = true;
        owner = null;
        copy = rows;
    }

    long retainedBytes() {
        return copy == null ? 0 : (long) copy.rows().size() * BYTES_PER_WARNING;
    }
}
