package io.shareddb.api.admin.settings;

import io.shareddb.engine.settings.EngineConfigurator;
import io.shareddb.engine.settings.EngineSetting;
import io.shareddb.engine.settings.EngineSetting.Effect;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The settings of one node's engine, as the node last found them.
 *
 * @param values the values in effect of the settings that affect results, are configured or are pending
 * @param decisive the settings that affect results
 * @param settled those decisive settings that have the cluster's value because it applies at once. They are not
 *     compared between nodes, which apply a change at slightly different times.
 * @param pendingRestart the settings that change with the engine's next start
 * @param refused the engine's reason for each value that it cannot take
 */
public record EngineValues(
        Map<String, String> values,
        Set<String> decisive,
        Set<String> settled,
        Set<String> pendingRestart,
        Map<String, String> refused) {

    public EngineValues {
        values = Map.copyOf(values);
        decisive = Set.copyOf(decisive);
        settled = Set.copyOf(settled);
        pendingRestart = Set.copyOf(pendingRestart);
        refused = Map.copyOf(refused);
    }

    /** Summarizes an engine's {@code settings}, of which the cluster has a value for the {@code configured} ones. */
    static EngineValues of(List<EngineSetting> settings, Set<String> configured, EngineConfigurator.Outcome outcome) {
        Map<String, String> values = new HashMap<>();
        Set<String> decisive = new HashSet<>();
        Set<String> settled = new HashSet<>();
        for (EngineSetting setting : settings) {
            String name = setting.name();
            boolean affectsResults = setting.effect() == Effect.RESULTS;
            if (affectsResults
                    || configured.contains(name)
                    || outcome.pendingRestart().contains(name)) {
                values.put(name, setting.value());
            }
            if (affectsResults) {
                decisive.add(name);
                if (configured.contains(name)
                        && !setting.needsRestart()
                        && !outcome.refused().containsKey(name)) {
                    settled.add(name);
                }
            }
        }
        return new EngineValues(values, decisive, settled, outcome.pendingRestart(), outcome.refused());
    }

    /** Returns whether the engine cannot take the cluster's value of a setting that affects results. */
    boolean refusesDecisive() {
        return refused.keySet().stream().anyMatch(decisive::contains);
    }

    /** Describes each setting with which this engine would give other results than {@code leader}, by name. */
    SortedMap<String, String> differencesFrom(EngineValues leader) {
        SortedMap<String, String> differences = new TreeMap<>();
        for (String name : decisive) {
            String own = values.get(name);
            String other = leader.values.get(name);
            boolean inTransit = (settled.contains(name) || leader.settled.contains(name))
                    && !refused.containsKey(name)
                    && !leader.refused.containsKey(name);
            if (other != null && !other.equals(own) && !inTransit) {
                differences.put(name, name + " is '" + own + "' here and '" + other + "' on the leader");
            }
        }
        return differences;
    }
}
