package io.shareddb.api.admin.settings;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.role.RoleView;
import io.shareddb.engine.settings.ClusterSettings;
import io.shareddb.engine.settings.EngineConfigurator;
import io.shareddb.engine.settings.EngineSetting;
import io.shareddb.engine.settings.EngineSetting.Effect;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.IdleDetector;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Lists and changes the engine settings of the whole cluster, on the leader. Thread-safe. Unless documented otherwise,
 * a method blocks, and throws a {@link ProblemException} if the leader's engine is not in service.
 */
public final class EngineSettings implements ClusterSettings {

    /** The node's facilities that these settings use. None of the methods blocks for long. */
    public interface Host {

        NodeId localId();

        /** Returns the name of a member. */
        String nameOf(NodeId node);

        /** Returns whether these nodes include a majority of the voters. */
        boolean isQuorum(Set<NodeId> nodes);

        /** Shows a change in the list of events. */
        void recordEvent(String change, String author);

        /** Adds a change that did not come through the API to the audit log. */
        void audit(Map<String, Optional<String>> changes, String author);
    }

    /**
     * Engine settings with their state on all nodes.
     *
     * @param missing the nodes that did not answer; they receive each change when they return
     * @param warnings the consequences of a change that a user may not expect
     */
    public record Listing(List<EngineSettingView> items, List<String> missing, List<String> warnings) {}

    private final LocalEngineSettings local;
    private final EngineSettingsSync sync;
    private final Host host;
    private final Object changes = new Object(); // Orders the replicated and the stored part of each change.

    public EngineSettings(LocalEngineSettings local, EngineSettingsSync sync, Host host) {
        this.local = local;
        this.sync = sync;
        this.host = host;
    }

    public EngineSettingsSync sync() {
        return sync;
    }

    /** Takes charge of this node's engine, before its first start. Does not block. */
    public void attach(EngineProcess engine, IdleDetector idleDetector) {
        engine.configurator()
                .ifPresent(configurator ->
                        attach(new LocalEngineSettings.Target(configurator, engine.startValues()), idleDetector));
    }

    void attach(LocalEngineSettings.Target engine, IdleDetector idleDetector) {
        engine.configurator().attach(this);
        local.attach(engine);
        sync.start(idleDetector);
    }

    /** Returns the values for all nodes, as this node knows them. Works on any node, and does not block. */
    public Map<String, String> clusterValues() {
        return local.clusterValues();
    }

    /** Lists the settings that can be changed or have a value, in the order of their names. */
    public Listing list() {
        EngineConfigurator engine = requireEngine();
        return onEngine(() -> {
            local.examine();
            Map<NodeId, Optional<EngineReport>> reports = sync.exchangeWithAll();
            Map<String, String> configured = clusterValues();
            SortedMap<String, EngineSetting> settings = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            configured.keySet().forEach(name -> settings.put(name, unknown(name)));
            engine.list().stream()
                    .filter(setting -> setting.refusal().isEmpty() || configured.containsKey(setting.name()))
                    .forEach(setting -> settings.put(setting.name(), setting));
            return describe(List.copyOf(settings.values()), reports, List.of());
        });
    }

    /** Stands for a setting with a stored value that the engine does not have, for example after an upgrade. */
    private static EngineSetting unknown(String name) {
        return new EngineSetting(name, "", "The engine does not have this setting.", Effect.OTHER, false, "");
    }

    private Listing describe(
            List<EngineSetting> settings, Map<NodeId, Optional<EngineReport>> peers, List<String> warnings) {
        Map<NodeId, Optional<EngineReport>> reports = new HashMap<>(peers);
        reports.put(host.localId(), Optional.of(local.report()));
        SortedMap<String, EngineValues> engines = new TreeMap<>();
        List<String> missing = new ArrayList<>();
        reports.forEach((node, report) -> {
            if (report.isEmpty()) {
                missing.add(host.nameOf(node));
            }
            report.map(EngineReport::engine).ifPresent(engine -> engines.put(host.nameOf(node), engine));
        });
        Map<String, String> configured = clusterValues();
        StoredValues stored = local.store().values();
        List<EngineSettingView> views = settings.stream()
                .map(setting -> EngineSettingView.of(
                        setting, configured.get(setting.name()), stored.nodeValues(setting.name()), engines))
                .toList();
        return new Listing(views, missing.stream().sorted().toList(), warnings);
    }

    /** Returns whether {@code node} has a value of its own. It may have left the cluster. Does not block. */
    public boolean hasValuesFor(String node) {
        return !local.store().values().setFor(node).isEmpty();
    }

    /**
     * Validates a change without making it.
     *
     * @param values the new values; an empty one resets a setting
     * @param node the name of the only node to change, or {@link StoredValues#ALL_NODES}
     */
    public EngineChange prepare(Map<String, Optional<String>> values, String node) {
        EngineConfigurator engine = requireEngine();
        Set<String> stored = node.equals(StoredValues.ALL_NODES)
                ? clusterValues().keySet()
                : local.store().values().setFor(node).keySet();
        return onEngine(() -> EngineChange.validate(engine, values, node, stored));
    }

    /** Makes a change, and returns the state of its settings after the reachable nodes have applied it. */
    public Listing commit(EngineChange change, String author) {
        EngineConfigurator engine = requireEngine();
        return onEngine(() -> {
            boolean replicated = store(engine, change);
            host.recordEvent(change.describe(), author);
            local.examine();
            Map<NodeId, Optional<EngineReport>> reports = sync.exchangeWithAll();
            if (!replicated) {
                requireQuorum(reports);
            }
            List<EngineSetting> settings = change.values().keySet().stream()
                    .map(name -> engine.find(name).orElseGet(() -> unknown(name)))
                    .toList();
            return describe(settings, reports, change.warnings());
        });
    }

    private void requireQuorum(Map<NodeId, Optional<EngineReport>> reports) {
        Set<NodeId> confirmed = new HashSet<>(reports.keySet());
        confirmed.removeIf(node -> reports.getOrDefault(node, Optional.empty()).isEmpty());
        confirmed.add(host.localId());
        if (!host.isQuorum(confirmed)) {
            throw new ProblemException(new Problem(
                    503,
                    "outcome-unknown",
                    "The change may take effect",
                    "the leader has stored the change, but no majority has confirmed it; the other nodes take it when"
                            + " they reach this node and run its version",
                    "Repeat the change, or reset the setting, when the cluster is healthy."));
        }
    }

    /** Stores a change, and returns whether the engine has already replicated all of it to a quorum. */
    private boolean store(EngineConfigurator engine, EngineChange change) {
        synchronized (changes) {
            long epoch = local.role()
                    .filter(RoleView::writable)
                    .orElseThrow(() -> unavailable("this node is not the leader"))
                    .epoch();
            Map<String, Optional<String>> toStore = new HashMap<>(change.values());
            Set<String> replicated =
                    change.node().equals(StoredValues.ALL_NODES) ? engine.replicate(change.values()) : Set.of();
            // An older stored value must not return when the replicated one is reset.
            replicated.forEach(name -> toStore.put(name, Optional.empty()));
            local.store().update(stored -> stored.with(toStore, change.node(), epoch));
            return replicated.containsAll(change.values().keySet());
        }
    }

    @Override
    public EngineConfigurator.Values values() {
        return local.storedValues();
    }

    @Override
    public void change(Map<String, Optional<String>> values, String author) {
        EngineChange change = prepare(values, StoredValues.ALL_NODES);
        StoredValues before = local.store().values();
        try {
            var _ = commit(change, author);
        } finally {
            if (!local.store().values().equals(before)) { // A change without a quorum may still take effect.
                host.audit(change.values(), author);
            }
        }
    }

    @Override
    public void audit(Map<String, Optional<String>> values, String author) {
        host.recordEvent(new EngineChange(values, StoredValues.ALL_NODES, Set.of(), List.of()).describe(), author);
        host.audit(values, author);
        sync.wake();
    }

    private EngineConfigurator requireEngine() {
        return local.configurator().orElseThrow(() -> unavailable("the engine of this node is not in service"));
    }

    private static <T> T onEngine(Supplier<T> work) {
        try {
            return work.get();
        } catch (EngineException e) {
            throw unavailable(String.valueOf(e.getMessage()));
        }
    }

    private static ProblemException unavailable(String cause) {
        return new ProblemException(Problem.unavailable("cannot reach the engine settings: " + cause)
                .withRemedy("Try again."));
    }
}
