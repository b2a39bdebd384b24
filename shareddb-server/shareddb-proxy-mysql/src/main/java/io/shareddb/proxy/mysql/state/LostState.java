package io.shareddb.proxy.mysql.state;

import io.shareddb.proxy.mysql.sql.StateKind;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The state that a session has lost with a connection. {@link StateKind} gives the effects. Event loop only. */
public final class LostState {
    /** The variable with which a node gives the leader the {@link #values}, separated by commas. */
    public static final String VARIABLE = "shareddb_lost";

    /** The variable with which a node names the row counts that are out of date on the leader's connection. */
    public static final String COUNTS_VARIABLE = "shareddb_lost_counts";

    private final Set<StateKind> values = EnumSet.noneOf(StateKind.class);
    private @Nullable StateKind fatal;
    private boolean transactionLost;

    public void add(StateKind kind) {
        switch (kind.fate()) {
            case ROLLS_BACK -> transactionLost = true;
            case USE_ENDS_SESSION -> values.add(kind);
            case ENDS_SESSION -> fatal = kind;
            case CARRIED_OVER, USE_IS_REFUSED -> throw new IllegalArgumentException("the backends track " + kind);
        }
    }

    /** Returns the lost values that matter only if the session uses them. Only the engine's proof may remove one. */
    public Set<StateKind> values() {
        return values;
    }

    /** Returns a loss that ends the session, or null. */
    public @Nullable StateKind fatal() {
        return fatal;
    }

    public boolean transactionLost() {
        return transactionLost;
    }

    public void transactionLossReported() {
        transactionLost = false;
    }

    /** Returns whether the next command must report a loss. */
    public boolean any() {
        return transactionLost || fatal != null;
    }
}
