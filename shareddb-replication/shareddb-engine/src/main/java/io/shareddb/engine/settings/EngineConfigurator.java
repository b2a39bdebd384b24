package io.shareddb.engine.settings;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Reads, validates and applies the settings of a node's engine. Thread-safe. Unless documented otherwise, a method
 * blocks, and throws an {@link io.shareddb.engine.EngineException} if the engine does not respond.
 *
 * <p>A setting takes the first of these values that exists: the node's own, a {@linkplain #replicatedValues replicated}
 * one, the cluster's stored one, the one in {@code ENGINE_OPTIONS}, and the default.
 */
public interface EngineConfigurator {

    /**
     * The stored values that apply to one node.
     *
     * @param cluster the values for all nodes
     * @param own the values for this node alone
     */
    record Values(Map<String, String> cluster, Map<String, String> own) {

        public static final Values NONE = new Values(Map.of(), Map.of());

        public Values {
            cluster = Map.copyOf(cluster);
            own = Map.copyOf(own);
        }

        /** Returns the value for each setting, in the order of the names. */
        public Map<String, String> merged() {
            Map<String, String> merged = new TreeMap<>(cluster);
            merged.putAll(own);
            return merged;
        }
    }

    /**
     * The differences between the running engine and the values that it should have.
     *
     * @param pendingRestart the settings that change with the engine's next start, including those that were reset
     * @param refused the engine's reason for each value that it cannot take
     */
    record Outcome(Set<String> pendingRestart, Map<String, String> refused) {}

    /** Connects this instance to the cluster, before the engine's first start. Does not block. */
    default void attach(ClusterSettings cluster) {}

    /** Returns the engine's settings, without those whose value is a secret. */
    List<EngineSetting> list();

    /** Returns the setting that a user means by {@code name}, in any spelling that the engine accepts. */
    Optional<EngineSetting> find(String name);

    /**
     * Validates a value without changing the engine.
     *
     * @param setting a result of {@link #find} without a refusal
     * @return the value to store
     * @throws IllegalArgumentException for an invalid value; the message says what was expected
     */
    String validate(EngineSetting setting, String value);

    /** Returns a sentence about a consequence of a new value that a user may not expect. Does not block. */
    default Optional<String> caution(EngineSetting setting) {
        return Optional.empty();
    }

    /**
     * Gives the running engine those values that need no restart, and resets the settings that are no longer among
     * them. Refuses a value that {@link #find} would refuse, because values also come from backups. The node calls this
     * method after each change and each start, and every few seconds, so a call that changes nothing must be cheap.
     */
    Outcome apply(Values values);

    /**
     * Returns the values of an adopted server that the other engines would not have by default. The first leader of a
     * new cluster stores them as the cluster's values.
     */
    default Map<String, String> adoptedValues() {
        return Map.of();
    }

    /** Returns the cluster's values that the engine replicates with its data, and that the nodes need not store. */
    default Map<String, String> replicatedValues() {
        return Map.of();
    }

    /**
     * Applies those of the validated {@code changes} that belong to the {@linkplain #replicatedValues replicated
     * values}, on the writable leader. Returns when a quorum has them.
     *
     * @param changes the new values; an empty one resets a setting
     * @return the names of the settings that this method has changed
     */
    default Set<String> replicate(Map<String, Optional<String>> changes) {
        return Set.of();
    }
}
