package io.shareddb.server.chaos;

import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The outcomes that were reported to clients for uniquely named operations. Thread-safe. */
final class ReportedOutcomes {
    private static final int MAX_EXAMPLES = 5;

    private final Set<String> committed = Collections.synchronizedSet(new HashSet<>());
    private final Set<String> rolledBack = Collections.synchronizedSet(new HashSet<>());

    /** Runs a write in autocommit mode and records its outcome. Returns whether the connection is still usable. */
    boolean execute(String name, PreparedStatement write, History.Attempt attempt) {
        try {
            write.executeUpdate();
            attempt.committed();
            recordCommit(name);
            return true;
        } catch (SQLException e) {
            recordOutcome(name, attempt.failed(e, true));
            return !Outcome.isConnectionLost(e);
        }
    }

    void recordCommit(String name) {
        committed.add(name);
    }

    void recordOutcome(String name, Outcome outcome) {
        switch (outcome) {
            case COMMITTED -> committed.add(name);
            case ROLLED_BACK -> rolledBack.add(name);
            case UNKNOWN -> {}
        }
    }

    /**
     * Returns the contradictions between the reported outcomes and the stored data.
     *
     * @param found the stored names, each repeated as often as its operation was applied
     */
    List<String> contradictions(Collection<String> found) {
        List<String> contradictions = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        Set<String> duplicates = new HashSet<>();
        for (String name : found) {
            if (!seen.add(name)) {
                duplicates.add(name);
            }
        }
        addContradiction(contradictions, "applied twice", duplicates);
        Set<String> lost = new HashSet<>(committed);
        lost.removeAll(seen);
        addContradiction(contradictions, "acknowledged but lost", lost);
        Set<String> unexpected = new HashSet<>(rolledBack);
        unexpected.retainAll(seen);
        addContradiction(contradictions, "reported as rolled back but present", unexpected);
        return contradictions;
    }

    private static void addContradiction(List<String> contradictions, String description, Set<String> names) {
        if (!names.isEmpty()) {
            contradictions.add(description + " (" + names.size() + "): "
                    + names.stream().sorted().limit(MAX_EXAMPLES).toList());
        }
    }
}
