package io.shareddb.api.admin.settings;

import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.NodeStatus.Condition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The consequences of an engine's settings for its node.
 *
 * @param differences the settings with which the engine would give other results than the leader's
 * @param refusesDecisive whether the engine cannot take the cluster's value of a setting that affects results
 * @param warnings the values that the engine has not taken
 * @param pendingRestart the settings that change with the engine's next start
 */
record SettingsVerdict(
        List<String> differences, boolean refusesDecisive, List<String> warnings, List<String> pendingRestart) {

    static final SettingsVerdict NONE = new SettingsVerdict(List.of(), false, List.of(), List.of());

    /**
     * Judges an engine.
     *
     * @param leader the values of the leader's engine; empty if they are unknown, or if this node leads
     * @param startFailure describes a start that needed earlier values
     */
    static SettingsVerdict of(EngineValues own, Optional<EngineValues> leader, Optional<String> startFailure) {
        SortedMap<String, String> differences = leader.map(own::differencesFrom).orElseGet(TreeMap::new);
        List<String> warnings = new ArrayList<>();
        new TreeMap<>(own.refused())
                .forEach((name, reason) -> warnings.add("refuses the cluster's value of " + name + ": " + reason));
        startFailure.ifPresent(failure -> warnings.add("reports that " + failure));
        return new SettingsVerdict(
                List.copyOf(differences.values()),
                own.refusesDecisive(),
                List.copyOf(warnings),
                List.copyOf(new TreeSet<>(own.pendingRestart())));
    }

    /** Returns whether a follower must pass its reads to the leader. */
    boolean bansReads() {
        return refusesDecisive || !differences.isEmpty();
    }

    /** Adds this verdict to the status of the node with the name {@code node}. */
    NodeStatus addTo(NodeStatus status, String node, boolean follows) {
        NodeStatus result = status;
        if (follows && bansReads()) {
            String cause = differences.isEmpty() ? "" : ", because " + String.join(", and ", differences);
            result = result.withoutReads()
                    .withCondition(Condition.SETTING_DIFFERS, "")
                    .withWarning(node + " passes its reads to the leader" + cause);
        }
        if (refusesDecisive) {
            result = result.withCondition(Condition.SETTING_REFUSED, "");
        }
        for (String warning : warnings) {
            result = result.withWarning(node + " " + warning);
        }
        return pendingRestart.isEmpty()
                ? result
                : result.withCondition(Condition.PENDING_RESTART, ": " + String.join(", ", pendingRestart));
    }
}
