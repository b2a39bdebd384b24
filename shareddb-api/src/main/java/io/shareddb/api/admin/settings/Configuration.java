package io.shareddb.api.admin.settings;

import java.util.Map;

/**
 * The settings that were changed for all nodes of a cluster. It contains no secret, and no value of a single node.
 *
 * @param node the live settings of the nodes, by name
 * @param engine the engine settings, by name
 */
public record Configuration(Map<String, String> node, Map<String, String> engine) {

    public static final Configuration NONE = new Configuration(Map.of(), Map.of());

    public Configuration {
        node = Map.copyOf(node);
        engine = Map.copyOf(engine);
    }
}
