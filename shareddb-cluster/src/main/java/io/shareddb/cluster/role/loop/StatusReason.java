package io.shareddb.cluster.role.loop;

/** Why a node is not what it should be, in words for people. Role thread only. */
public final class StatusReason {
    private String text = "";

    public void is(String now) {
        text = now;
    }

    public void isOver() {
        text = "";
    }

    /** Empty when there is none. */
    public String text() {
        return text;
    }

    public boolean exists() {
        return !text.isEmpty();
    }
}
