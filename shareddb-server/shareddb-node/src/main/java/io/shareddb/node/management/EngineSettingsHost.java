package io.shareddb.node.management;

import io.shareddb.api.admin.audit.AuditWriter;
import io.shareddb.api.admin.monitor.ClusterMonitor;
import io.shareddb.api.admin.settings.EngineSettings;
import io.shareddb.log.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Connects the engine settings to a node's events and audit log. Thread-safe. */
record EngineSettingsHost(ClusterMonitor monitor, AuditWriter audit, Function<NodeId, String> names)
        implements EngineSettings.Host {

    private static final String UNKNOWN_AUTHOR = "(unknown)";

    @Override
    public NodeId localId() {
        return monitor.localMember().id();
    }

    @Override
    public String nameOf(NodeId node) {
        return names.apply(node);
    }

    @Override
    public boolean isQuorum(Set<NodeId> nodes) {
        List<NodeId> voters = monitor.view().nodes().stream()
                .filter(node -> Boolean.TRUE.equals(node.votes()))
                .map(node -> new NodeId(node.memberId()))
                .toList();
        return voters.stream().filter(nodes::contains).count() > voters.size() / 2;
    }

    @Override
    public void recordEvent(String change, String author) {
        monitor.recordEvent("settings", "info", null, change, author.isEmpty() ? "" : "Changed by " + author + ".");
    }

    @Override
    public void audit(Map<String, Optional<String>> changes, String author) {
        changes.forEach((name, value) -> audit.addStatement(
                author.isEmpty() ? UNKNOWN_AUTHOR : author,
                "Change engine settings " + name + "=" + value.orElse("(reset)")));
    }
}
