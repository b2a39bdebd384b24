package io.shareddb.proxy.stats;

import java.util.Locale;

/** A reason why a client gets an error after the loss of the leader. The names are the labels of a metric. */
public enum Obstacle {
    REPLAY_OFF("TRANSACTION_REPLAY is off"),
    SAME_LEADER("the connection ended without a change of leader"),
    NOT_REPEATABLE("a statement could not be repeated safely"),
    JOURNAL_FULL("the transaction was too large for a replay"),
    ANSWER_STARTED("the client had received a part of the answer"),
    SUSPECTED_CRASH("the statement may have caused the crash"),
    SECOND_FAILURE("the repetition failed too"),
    ANSWER_DIFFERS("the replay gave another answer"),
    STATE_LOST("the session's state was lost"),
    EFFECTS_MAY_ESCAPE("effects may have escaped the transaction"),
    NO_PROOF("the outcome could not be proven");

    private final String description;

    Obstacle(String description) {
        this.description = description;
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns a clause for the event log. */
    String description() {
        return description;
    }
}
