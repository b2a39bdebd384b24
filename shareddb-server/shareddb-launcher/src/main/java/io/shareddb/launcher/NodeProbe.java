package io.shareddb.launcher;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.launcher.client.ApiException;
import io.shareddb.launcher.client.ApiRequest;
import io.shareddb.launcher.client.ManagementClient;
import io.shareddb.launcher.client.NodeAddress;
import io.shareddb.launcher.client.UnreachableException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Queries the status of nodes on this machine, and tolerates nodes that do not respond. Thread-safe. */
final class NodeProbe {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);

    private final Map<String, ManagementClient> clients = new ConcurrentHashMap<>();

    /** Returns the cluster status as reported by the node at {@code url}, or empty if the request fails. */
    Optional<JsonNode> fetchCluster(String url) throws InterruptedException {
        return get(url, "/v1/cluster");
    }

    /** Returns whether the probe at {@code path} responds with status 200. */
    boolean respondsOk(String url, String path) throws InterruptedException {
        return get(url, path).isPresent();
    }

    private Optional<JsonNode> get(String url, String path) throws InterruptedException {
        ManagementClient client = clients.computeIfAbsent(
                url, nodeUrl -> new ManagementClient(List.of(new NodeAddress(nodeUrl, "")), Optional.empty()));
        try {
            return Optional.of(client.call(ApiRequest.get(path).withTimeout(REQUEST_TIMEOUT)));
        } catch (ApiException | UnreachableException e) {
            return Optional.empty(); // A failed request is a valid probe result.
        }
    }
}
