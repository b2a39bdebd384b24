package io.shareddb.proxy.mysql.sql;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * State that a statement leaves in its engine session and that cannot be recreated on another connection. The session
 * stays on its connection while the state exists.
 *
 * @param reason the kind of state
 * @param name the name of the lock, table or other object; empty if it is irrelevant or unknown
 */
public record SessionPin(StateKind reason, String name) {
    /** The wildcard that matches every name in {@link Statement#removesPins}. */
    static final String ANY_NAME = "*";

    /** The separator between a database name and a table name. */
    public static final char DATABASE_SEPARATOR = 0;

    /**
     * Records that a table was renamed. If the statement names one of the session's temporary tables,
     * the proxy can no longer tell which ones remain after a drop.
     */
    public static final SessionPin RENAMED_TABLE = new SessionPin(StateKind.TEMPORARY_TABLE, "*renamed");

    /** Records a call of {@code CONNECTION_ID()}, whose result must not change while the session lasts. */
    public static final SessionPin CONNECTION_ID = new SessionPin(StateKind.ROUTINE, "CONNECTION_ID");

    private static final Pattern PLAIN_NAME = Pattern.compile("[\\w$.]{1,64}");

    /** Returns a pin without a name. */
    public static SessionPin of(StateKind reason) {
        return new SessionPin(reason, "");
    }

    /** Returns the pin for a user variable. The pin has the name only if the name needs no quotes. */
    static SessionPin ofVariable(Token variable) {
        String name = variable.text().toLowerCase(Locale.ROOT);
        return new SessionPin(
                StateKind.USER_VARIABLE, PLAIN_NAME.matcher(variable.text()).matches() ? name : "");
    }

    /** Returns whether this pin is a {@code GET_LOCK} with a known name. */
    public boolean isLockWithName() {
        return reason == StateKind.NAMED_LOCK && !name.isEmpty() && !name.equals(ANY_NAME);
    }

    /** Returns whether this pin, as an element of {@link Statement#removesPins}, removes {@code other}. */
    public boolean clears(SessionPin other) {
        return reason == other.reason && (name.equals(ANY_NAME) || name.equals(other.name));
    }

    /** Returns whether this pin may remove {@code other}, given that either table name may lack its database. */
    boolean mayClear(SessionPin other) {
        return clears(other) || (reason == other.reason && (name.endsWith(other.name) || other.name.endsWith(name)));
    }

    /** Returns an estimate of the heap that {@code pins} occupy in a set, in bytes. */
    public static long retainedBytes(Set<SessionPin> pins) {
        long bytes = 0;
        for (SessionPin pin : pins) {
            bytes += 128 + pin.name().length();
        }
        return bytes;
    }
}
