package io.shareddb.api.admin.monitor;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Something that happened in the cluster.
 *
 * @param id unique in the cluster; begins with the milliseconds since 1970 at which it happened
 * @param at ISO 8601, UTC
 * @param kind {@code leader}, {@code node}, {@code disk}, {@code settings} …
 * @param level {@code info}, {@code warn} or {@code error}
 * @param node that it is about; null for the whole cluster
 * @param seq transaction that it is about; null for none
 * @param text what happened, in one sentence
 * @param detail why, and what came of it; may be empty
 * @param votes for a change of leader: what each node knew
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
     * The kind of the self-check's events. Level {@code error} means that data differ, {@code info} that they do not.
     */
    public static final String CHECK = "check";

    /**
     * What a node knew when the leader changed.
     *
     * @param seq the last transaction that it knew to be committed; null if it did not answer
     */
    public record Vote(String node, @Nullable String seq, String note) {}

    /** When it happened, by its id; 0 for an id of another form. */
    static long millisOf(String id) {
        int end = id.indexOf('-');
        try {
            return end < 0 ? 0 : Long.parseLong(id.substring(0, end));
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /** Tells whether this is the result of a self-check that reached a conclusion. */
    boolean isCheckVerdict() {
        return kind.equals(CHECK) && !level.equals("warn");
    }
}
