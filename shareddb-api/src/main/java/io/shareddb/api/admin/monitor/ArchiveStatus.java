package io.shareddb.api.admin.monitor;

import org.jspecify.annotations.Nullable;

/**
 * The range of states that the backup target alone can rebuild, as the leader reports it. The range has no gaps. Its
 * four fields are null if no backup leads to the present, or if the target has not confirmed it recently.
 *
 * @param from the time of the oldest state, in ISO 8601 and UTC
 * @param to the time up to which the target has every commit
 * @param gaps the number of gaps in the older part of the archive
 * @param problem the reason why the archive needs attention, or an empty string
 */
public record ArchiveStatus(
        String target,
        @Nullable String from,
        @Nullable String fromSeq,
        @Nullable String to,
        @Nullable String toSeq,
        int gaps,
        String problem) {
    public ArchiveStatus withProblem(String newProblem) {
        return new ArchiveStatus(target, from, fromSeq, to, toSeq, gaps, newProblem);
    }
}
