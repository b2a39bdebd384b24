package io.shareddb.node;

import io.shareddb.node.config.NodeConfig;
import io.shareddb.node.config.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;

/**
 * Configures and starts a {@link SharedDbNode}. Unset values use the defaults of {@link Setting}. The builder does not
 * read environment variables. Not thread-safe.
 */
public final class SharedDbNodeBuilder {
    private final Map<Setting, String> settings = new EnumMap<>(Setting.class);

    SharedDbNodeBuilder() {}

    /** Sets the data directory, which must not be shared with another node. The node creates it if it is missing. */
    public SharedDbNodeBuilder dataDirectory(Path directory) {
        return set(Setting.DATA_DIR, directory.toString());
    }

    /**
     * Sets the password of {@link Setting#DB_USER}, which is used by clients and on the engine. The password is
     * required and must be the same on every node.
     */
    public SharedDbNodeBuilder password(String password) {
        return set(Setting.DB_INIT_PASS, password);
    }

    /**
     * Sets all nodes of the cluster, including this one, as {@code host:port} of their cluster ports. Also sets the
     * number of nodes that form the cluster at its first start. Without peers, the node forms a single-node cluster.
     */
    public SharedDbNodeBuilder peers(String... peers) {
        set(Setting.PEERS, String.join(",", peers));
        return set(Setting.CLUSTER_SIZE, String.valueOf(Math.max(1, peers.length)));
    }

    /**
     * Sets the ports of this node.
     *
     * @param clientPort the port for database clients
     * @param adminPort the port of the web UI and the management API
     * @param clusterPort the port for other nodes
     */
    public SharedDbNodeBuilder ports(int clientPort, int adminPort, int clusterPort) {
        set(Setting.CLIENT_PORT, String.valueOf(clientPort));
        set(Setting.ADMIN_PORT, String.valueOf(adminPort));
        return set(Setting.CLUSTER_PORT, String.valueOf(clusterPort));
    }

    /** Sets any setting. The value has the same syntax as in an environment variable. */
    public SharedDbNodeBuilder set(Setting setting, String value) {
        settings.put(setting, value);
        return this;
    }

    /**
     * Starts the node.
     *
     * @throws io.shareddb.node.config.ConfigException if any setting is invalid; the message lists all problems
     * @throws IOException if the data directory or a port is unavailable; the message names it
     */
    public SharedDbNode start() throws IOException {
        return SharedDbNode.start(NodeConfig.read(Map.of(), settings));
    }
}
