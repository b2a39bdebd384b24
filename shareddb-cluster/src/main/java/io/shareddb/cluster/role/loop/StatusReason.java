package io.shareddb.cluster.role.loop;

/** The human-readable reason why a node is not in its desired state. Role thread only. */
public final class StatusReason {
    private String text = "";

    public void set(String reason) {
        text = reason;
    }

    public void clear() {
        text = "";
    }

    /** Returns the reason, or an empty string if there is none. */
    public String text() {
        return text;
    }

    public boolean isPresent() {
        return !text.isEmpty();
    }
}
