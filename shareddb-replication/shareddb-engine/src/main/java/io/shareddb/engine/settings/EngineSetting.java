package io.shareddb.engine.settings;

/**
 * One setting of a running engine.
 *
 * @param name the name in the engine's own spelling
 * @param value the value in effect, in a form that the engine accepts
 * @param description one sentence from the engine, or an empty string
 * @param needsRestart whether the engine reads the setting only when it starts
 * @param refusal the reason why the setting cannot be changed through the cluster, or an empty string
 */
public record EngineSetting(
        String name, String value, String description, Effect effect, boolean needsRestart, String refusal) {

    /** The consequence of different values on different nodes. */
    public enum Effect {
        /** Results or access would depend on the node, so a node that differs serves no reads. */
        RESULTS,
        /** The setting sizes memory, threads or disk activity, so a node may have its own value. */
        RESOURCES,
        /** All nodes take the cluster's value, but a node that cannot do so still serves reads. */
        OTHER
    }
}
