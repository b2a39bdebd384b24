package io.shareddb.api.admin.check;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The results of the comparisons that have not confirmed a follower yet. Not thread-safe. */
final class ConfirmationAttempts {
    /** A table that cannot be compared this often is copied instead, such as a MyISAM table that keeps changing. */
    static final int MAX_INCONCLUSIVE = 10;

    /** A follower's tables after the schema change {@code seq}. */
    record Subject(String node, long seq) {}

    private final Map<Subject, Integer> inconclusive = new HashMap<>();
    private final Set<Subject> needingCopy = new HashSet<>();

    /**
     * Returns whether a comparison could change anything. A follower that needs a copy must wait while a voter reseeds.
     * It is compared once more afterwards, so that no reseed depends on an old result.
     */
    boolean isDue(Subject subject, boolean voterReseeds) {
        return !(voterReseeds && needingCopy.contains(subject));
    }

    void recordDifference(Subject subject) {
        needingCopy.add(subject);
    }

    /** Counts a comparison that skipped a table, and returns whether the follower now needs a copy. */
    boolean recordInconclusive(Subject subject) {
        boolean exhausted = inconclusive.merge(subject, 1, Integer::sum) >= MAX_INCONCLUSIVE;
        if (exhausted) {
            needingCopy.add(subject);
        }
        return exhausted;
    }

    /** Forgets the results of all followers but {@code nodes}. */
    void retain(Set<String> nodes) {
        inconclusive.keySet().removeIf(subject -> !nodes.contains(subject.node()));
        needingCopy.removeIf(subject -> !nodes.contains(subject.node()));
    }
}
