package io.shareddb.api.admin.settings;

import io.shareddb.api.admin.Json;
import io.shareddb.api.admin.remote.ForwardedRequest;
import io.shareddb.api.admin.remote.ForwardedResponse;
import io.shareddb.api.admin.remote.NodeRequests;
import io.shareddb.cluster.member.FileStateStore;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.IdleDetector;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** The engine settings of one node, which reaches the other nodes in memory. */
final class SettingsNode implements NodeRequests, EngineSettings.Host, AutoCloseable {

    final FakeConfigurator engine = new FakeConfigurator();
    final List<String> audited = new CopyOnWriteArrayList<>();
    final EngineSettingsStore store;
    final LocalEngineSettings local;
    final EngineSettings settings;
    volatile boolean reachable = true;

    private final NodeId id;
    private final Map<NodeId, SettingsNode> cluster;
    private volatile RoleView role = new RoleView(NodeState.STARTING, "", 0, Optional.empty(), false, false, false);

    SettingsNode(String name, Path directory, Map<NodeId, SettingsNode> cluster) throws IOException {
        this.id = new NodeId(name);
        this.cluster = cluster;
        this.store = new EngineSettingsStore(new FileStateStore(Files.createDirectories(directory.resolve(name))));
        this.local = new LocalEngineSettings(id, name, store);
        this.settings = new EngineSettings(local, new EngineSettingsSync(local, this, name), this);
        settings.attach(new LocalEngineSettings.Target(engine, Optional.empty()), new IdleDetector());
        cluster.put(id, this);
    }

    /** Lets the engine enter service under {@code leader}, and waits until the node has compared it. */
    void start(SettingsNode leader, long epoch) {
        settings.sync().onRole(new RoleView(NodeState.STARTING, "", 0, Optional.empty(), false, false, false));
        boolean leads = leader.equals(this);
        NodeState state = leads ? NodeState.LEADING : NodeState.FOLLOWING;
        role = new RoleView(state, "", epoch, Optional.of(leader.id), leads, true, false);
        CompletableFuture<Void> compared = new CompletableFuture<>();
        local.addListener(() -> {
            if (local.isCompared()) {
                compared.complete(null);
            }
        });
        settings.sync().onRole(role);
        compared.orTimeout(30, TimeUnit.SECONDS).join();
    }

    boolean servesReads() {
        return local.restrict(role).readable();
    }

    NodeStatus status() {
        return local.addTo(new NodeStatus(
                role.state(), "", 1, role.leader().orElse(null), role.writable(), true, 0, 0, 0, 1, null, null, null));
    }

    @Override
    public NodeId localId() {
        return id;
    }

    @Override
    public String nameOf(NodeId node) {
        return node.value();
    }

    @Override
    public boolean isQuorum(Set<NodeId> nodes) {
        return nodes.size() > cluster.size() / 2;
    }

    @Override
    public void recordEvent(String change, String author) {}

    @Override
    public void audit(Map<String, Optional<String>> changes, String author) {
        audited.add(author + " " + changes);
    }

    @Override
    public Optional<NodeId> leader() {
        return role.leader();
    }

    @Override
    public Optional<NodeId> findMember(String node) {
        return Optional.of(new NodeId(node)).filter(cluster::containsKey);
    }

    @Override
    public List<NodeId> peerIds() {
        return cluster.keySet().stream().filter(node -> !node.equals(id)).toList();
    }

    @Override
    public CompletionStage<ForwardedResponse> send(NodeId node, ForwardedRequest request) {
        SettingsNode peer = Objects.requireNonNull(cluster.get(node));
        if (!reachable || !peer.reachable) {
            return CompletableFuture.failedFuture(new IOException("unreachable"));
        }
        EngineReport report =
                peer.settings.sync().answer(Json.parseRequest(request.body(), EngineSettingsSync.Offer.class));
        return CompletableFuture.completedFuture(
                new ForwardedResponse(200, "application/json", Json.toBytes(report), Map.of()));
    }

    @Override
    public void close() {
        settings.sync().close();
    }
}
