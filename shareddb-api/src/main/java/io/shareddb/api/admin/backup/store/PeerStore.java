package io.shareddb.api.admin.backup.store;

import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.ForwardedResponse;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.engine.admin.Caller;
import io.shareddb.log.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** The backup directory of another node, accessed through that node's backup endpoints. */
public record PeerStore(String name, NodeId node, NodeRequests nodes) implements BackupStore {

    static ForwardedRequest listRequest() {
        return request("GET", "", Map.of(ForwardedRequest.LOCAL_ONLY, "true"));
    }

    /** Waits for the peer's response to {@link #listRequest} and parses it. */
    List<Backup> awaitList(CompletableFuture<ForwardedResponse> future) throws IOException {
        return List.of(ClusterJson.mapper().readValue(awaitBody(future), Backup[].class));
    }

    @Override
    public Backup manifest(String id) throws IOException {
        return Backup.parse(send("GET", "/" + id, Map.of(ForwardedRequest.LOCAL_ONLY, "true")));
    }

    @Override
    public byte[] read(Backup backup, long offset) throws IOException {
        return send(
                "GET",
                "/" + backup.id() + "/file",
                Map.of(ForwardedRequest.LOCAL_ONLY, "true", ForwardedRequest.RANGE, "bytes=" + offset + "-"));
    }

    @Override
    public void delete(Backup backup) throws IOException {
        send("DELETE", "/" + backup.id(), Map.of(ForwardedRequest.LOCAL_ONLY, "true"));
    }

    /** Starts the verification of a backup on the peer, and returns the peer's response. */
    public ForwardedResponse verify(Backup backup, Map<String, String> query, Caller caller) {
        String path = "/v1/backups/" + backup.id() + "/verify";
        return nodes.call(node, new ForwardedRequest("POST", path, query, caller, new byte[0]));
    }

    private byte[] send(String method, String path, Map<String, String> query) throws IOException {
        return awaitBody(nodes.send(node, request(method, path, query)).toCompletableFuture());
    }

    private static ForwardedRequest request(String method, String path, Map<String, String> query) {
        return new ForwardedRequest(method, "/v1/backups" + path, query, Caller.CLUSTER, new byte[0]);
    }

    private byte[] awaitBody(CompletableFuture<ForwardedResponse> future) throws IOException {
        try {
            ForwardedResponse reply = future.join();
            if (reply.status() >= 300) {
                throw new IOException(name + ": " + reply.json().path("detail").asText());
            }
            return reply.body();
        } catch (CompletionException e) {
            throw new IOException(name + " is unreachable", e);
        }
    }
}
