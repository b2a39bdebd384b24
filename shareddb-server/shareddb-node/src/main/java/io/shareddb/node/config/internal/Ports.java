package io.shareddb.node.config.internal;

import java.util.regex.Pattern;

/**
 * The addresses of a node.
 *
 * @param bindAddress the address on which all ports listen
 * @param advertiseHost the name or address at which other nodes reach this node
 * @param client the port for database clients
 * @param advertisedClient the port at which other machines reach the client port
 * @param cluster the port for other nodes
 * @param advertisedCluster the port at which other nodes reach the cluster port
 * @param admin the port of the web UI and the management API
 * @param exposePackagedEngine whether a vulnerable packaged engine may serve other machines
 */
public record Ports(
        String bindAddress,
        String advertiseHost,
        int client,
        int advertisedClient,
        int cluster,
        int advertisedCluster,
        int admin,
        boolean exposePackagedEngine) {
    private static final Pattern LOOPBACK = Pattern.compile("127\\.[0-9.]+|::1|localhost");

    /** Returns whether only this machine can reach the ports. */
    public boolean isLoopback() {
        return isLoopback(bindAddress);
    }

    public static boolean isLoopback(String host) {
        return LOOPBACK.matcher(host).matches();
    }
}
