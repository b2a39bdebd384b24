package io.shareddb.launcher;

import io.shareddb.engine.spi.EngineProvider;
import io.shareddb.node.config.Setting;
import io.shareddb.node.config.internal.SettingSources;
import io.shareddb.node.layout.ClusterSecretFile;
import io.shareddb.node.layout.NodeLayout;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The nodes that {@code up} starts.
 *
 * @param directory the absolute path of the cluster's directory
 * @param nodes the nodes in order, starting with node1
 * @param common additional settings that apply to every node; unmodifiable
 */
record ClusterPlan(Path directory, List<NodePlan> nodes, Map<Setting, String> common) {
    static final String HOST = "127.0.0.1";
    private static final String MONGODB = "mongodb";

    /** The settings that differ between nodes, or that {@code up} sets itself. */
    private static final Set<Setting> RESERVED_SETTINGS = EnumSet.of(
            Setting.NODE_NAME,
            Setting.DATA_DIR,
            Setting.CONFIG_FILE,
            Setting.LOG_FILE,
            Setting.BIND_ADDRESS,
            Setting.ADVERTISE_HOST,
            Setting.CLIENT_PORT,
            Setting.ADVERTISE_CLIENT_PORT,
            Setting.ADMIN_PORT,
            Setting.ADMIN_TLS, // All nodes are on this machine.
            Setting.CLUSTER_PORT,
            Setting.ADVERTISE_CLUSTER_PORT,
            Setting.CLUSTER_SIZE,
            Setting.PEERS,
            Setting.DB_INIT_PASS_FILE,
            Setting.ENGINE_HOST,
            Setting.ENGINE_PORT,
            Setting.RELAY_HOST);

    ClusterPlan {
        common = Map.copyOf(common);
    }

    /** Returns whether {@code setting} may be given the same value on all nodes through {@link #common}. */
    static boolean canBeCommon(Setting setting) {
        return !RESERVED_SETTINGS.contains(setting) && !setting.isSecret();
    }

    /**
     * The plan for one node.
     *
     * @param name {@code node1}, {@code node2} and so on
     * @param layout the locations of the node's files
     * @param clientPort the port for database clients
     * @param adminPort the port of the management API
     * @param clusterPort the port for traffic between nodes
     */
    record NodePlan(String name, NodeLayout layout, int clientPort, int adminPort, int clusterPort) {
        /** Returns the URL of the node's management API, without a trailing slash. */
        String url() {
            return "http://" + HOST + ":" + adminPort;
        }
    }

    /**
     * Plans {@code count} nodes. The first node uses the given ports, which increase by one for each further node.
     */
    static List<NodePlan> nodes(Path directory, int count, int clientPort, int adminPort, int clusterPort) {
        return IntStream.range(0, count)
                .mapToObj(i -> new NodePlan(
                        "node" + (i + 1),
                        new NodeLayout(directory.resolve("node" + (i + 1))),
                        clientPort + i,
                        adminPort + i,
                        clusterPort + i))
                .toList();
    }

    /** Returns the URI of a MongoDB cluster that has a set name, with a placeholder for the password. */
    Optional<String> replicaSetUri(String user, String setName) {
        if (!MONGODB.equals(common.get(Setting.ENGINE_FAMILY)) || setName.isEmpty()) {
            return Optional.empty();
        }
        String hosts =
                nodes.stream().map(node -> HOST + ":" + node.clientPort()).collect(Collectors.joining(","));
        return Optional.of("mongodb://%s:PASSWORD@%s/?replicaSet=%s&authSource=admin".formatted(user, hosts, setName));
    }

    /** Returns the settings of {@code node} that differ from the defaults. */
    Map<Setting, String> settings(NodePlan node, String password) {
        Map<Setting, String> settings = new EnumMap<>(Setting.class);
        settings.put(Setting.NODE_NAME, node.name());
        settings.put(Setting.DATA_DIR, node.layout().directory().toString());
        settings.put(Setting.LOG_FILE, node.layout().operatorLog().toString());
        settings.put(Setting.BIND_ADDRESS, HOST);
        settings.put(Setting.CLIENT_PORT, String.valueOf(node.clientPort()));
        settings.put(Setting.ADMIN_PORT, String.valueOf(node.adminPort()));
        settings.put(Setting.CLUSTER_PORT, String.valueOf(node.clusterPort()));

        settings.put(Setting.CLUSTER_SIZE, String.valueOf(nodes.size()));
        settings.put(
                Setting.PEERS,
                nodes.stream().map(n -> HOST + ":" + n.clusterPort()).collect(Collectors.joining(",")));
        settings.put(Setting.DB_INIT_PASS, password);
        ClusterSecretFile.find(directory).ifPresent(file -> settings.put(Setting.CLUSTER_SECRET_FILE, file.toString()));
        // The nodes share a machine, so each keeps the small default cache.
        EngineProvider family = EngineProvider.find(common.getOrDefault(Setting.ENGINE_FAMILY, ""));
        settings.put(Setting.ENGINE_MEMORY, SettingSources.defaultText(Setting.ENGINE_MEMORY, family));
        settings.putAll(common);
        return settings;
    }
}
