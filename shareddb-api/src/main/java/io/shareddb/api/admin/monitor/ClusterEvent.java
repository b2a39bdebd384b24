package io.shareddb.api.admin.monitor;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An entry in the cluster's event log, such as a failover.
 *
 * @param id unique in the cluster; starts with the time of the event in milliseconds since the Unix epoch
 * @param at the time of the event, in ISO 8601 and UTC
 * @param kind the category, such as {@code leader}, {@code node}, {@code disk} or {@code settings}
 * @param level {@code info}, {@code warn} or {@code error}
 * @param node the affected node; null if the event concerns the whole cluster
 * @param seq the affected transaction; null if there is none
 * @param text a one-sentence summary
 * @param detail the cause and the outcome; may be empty
 * @param votes the state of each node at a leader change; null for other events
 */
public record ClusterEvent(
        String id,
        String at,
        String kind,
        String level,
        @Nullable String node,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String seq,
        String text,
        String detail,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<Vote> votes) {
    /**
     * The kind of self-check events. Level {@code error} means that the nodes' data differs, and {@code info} means
     * that it matches.
     */
    public static final String CHECK = "check";

    /**
     * The state of one node at a leader change.
     *
     * @param seq the last transaction that the node knew to be committed; null if the node did not respond
     */
    public record Vote(String node, @Nullable String seq, String note) {}

    /** Returns the timestamp in an event ID, in milliseconds since the Unix epoch, or 0 if the ID is malformed. */
    static long timestampMillis(String id) {
        int end = id.indexOf('-');
        try {
            return end < 0 ? 0 : Long.parseLong(id.substring(0, end));
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /** Returns whether this event is the result of a conclusive self-check. */
    boolean isConclusiveCheck() {
        return kind.equals(CHECK) && !level.equals("warn");
    }
}
