package io.shareddb.cluster.peer;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;
import java.util.Set;

/** Whether a follower could accept writes promptly if the leader failed now, or the reason why it could not. */
public enum Takeover {
    READY("can take over"),
    LAGGING("is still applying earlier transactions"),
    UNREPLICATED("is not in sync with the leader's log"),
    STALLED("has not finished its current transaction"),
    UNCONFIRMED("awaits the comparison of a table"),
    DIFFERS("has other data than the leader"),
    STARTING("is not following yet"),
    RESEEDING("is reseeding"),
    DRAINED("is drained"),
    FAILED("cannot accept writes"),
    UNREACHABLE("is unreachable");

    /** Writes would wait noticeably for a follower with this lag. */
    public static final double LAG_THRESHOLD_SECONDS = 3;

    private final String text;

    Takeover(String text) {
        this.text = text;
    }

    /** Judges another voter with an engine by its last report. */
    public static Takeover of(PeerStatus peer) {
        return peer.reachable() && peer.lastKnown() != null ? of(peer.lastKnown()) : UNREACHABLE;
    }

    /** Judges a voter with an engine by a current report. */
    public static Takeover of(NodeStatus status) {
        if ((status.disk() != null && !status.disk().level().acceptsWrites())
                || status.conditions().contains(NodeStatus.Condition.LOGINS_FAIL)) {
            return FAILED;
        }
        return switch (status.state()) {
            case FOLLOWING, LEADING -> {
                if (status.leader() == null || status.conditions().contains(NodeStatus.Condition.RESTARTING)) {
                    yield STARTING; // A node without a leader does not know its lag.
                }
                yield status.lagSeconds() < LAG_THRESHOLD_SECONDS ? READY : LAGGING;
            }
            case STALLED -> ofStalled(status.conditions());
            case STARTING -> STARTING;
            case RESEEDING -> RESEEDING;
            case DRAINING -> DRAINED;
            case STOPPED, FAILED -> FAILED;
        };
    }

    /** Returns the reason why a node with these conditions is stalled. */
    public static Takeover ofStalled(Set<NodeStatus.Condition> conditions) {
        if (conditions.contains(NodeStatus.Condition.DIFFERS)) {
            return DIFFERS;
        }
        return conditions.contains(NodeStatus.Condition.UNCONFIRMED) ? UNCONFIRMED : STALLED;
    }

    /** Returns the verdict for a follower to which the leader does not replicate, and whose own report is deceptive. */
    public Takeover withoutReplication() {
        return this == READY || this == LAGGING ? UNREPLICATED : this;
    }

    /** Returns whether the follower is ready, or normally becomes ready without an administrator. */
    public boolean isWorthAwaiting() {
        return this != DIFFERS && this != DRAINED && this != FAILED && this != UNREACHABLE;
    }

    /** Returns a clause with the given node as its subject. */
    public String describe(String node) {
        return node + " " + text;
    }

    /** Returns the name in the API and in metrics. */
    @JsonValue
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
