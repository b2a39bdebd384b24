package io.shareddb.api.admin.settings;

import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.StartValues;
import io.shareddb.engine.role.RoleView;
import io.shareddb.engine.settings.EngineConfigurator;
import io.shareddb.log.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives this node's engine the cluster's values, and compares the result with the leader's engine. A follower serves
 * reads only after that comparison, and only if no setting that affects results differs. Thread-safe.
 */
public final class LocalEngineSettings {

    private static final Logger log = LoggerFactory.getLogger(LocalEngineSettings.class);

    /** The node's engine, with the start values of a managed one. */
    record Target(EngineConfigurator configurator, Optional<StartValues> startValues) {}

    private final NodeId localId;
    private final String nodeName;
    private final EngineSettingsStore store;
    private final Map<NodeId, EngineValues> peers = new ConcurrentHashMap<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final Object examination = new Object(); // Keeps an older result from overwriting a newer one.

    /** Counts the times that the engine went out of service. It may return with other values. */
    private final AtomicLong outages = new AtomicLong();

    private volatile long comparedAfterOutage = -1;
    private volatile Optional<Target> target = Optional.empty();
    private volatile @Nullable RoleView role;
    private volatile Optional<NodeId> lastLeader = Optional.empty(); // A difference outlasts the leader's absence.
    private volatile boolean hasSeenLeader;
    private volatile @Nullable EngineValues values;
    private volatile Map<String, String> replicated = Map.of();
    private volatile SettingsVerdict verdict = SettingsVerdict.NONE; // Written under this object's lock.

    public LocalEngineSettings(NodeId localId, String nodeName, EngineSettingsStore store) {
        this.localId = localId;
        this.nodeName = nodeName;
        this.store = store;
    }

    /** Adds a listener for changes of the {@link #report} or of {@link #restrict}, which must not block. */
    public void addListener(Runnable listener) {
        listeners.add(listener);
    }

    /** Sets the engine, before its first start. */
    void attach(Target engine) {
        store.addListener(() -> {
            engine.startValues().ifPresent(start -> start.set(storedValues().merged()));
            notifyListeners();
        });
        target = Optional.of(engine);
    }

    EngineSettingsStore store() {
        return store;
    }

    EngineConfigurator.Values storedValues() {
        return store.values().appliedTo(nodeName);
    }

    /** Returns the values for all nodes, including those that the engine replicates. Does not block. */
    Map<String, String> clusterValues() {
        Map<String, String> all = new TreeMap<>(store.values().setFor(StoredValues.ALL_NODES));
        all.putAll(replicated);
        return all;
    }

    /** Returns the values that the engine replicates with its data. Does not block. */
    public Map<String, String> replicatedValues() {
        return replicated;
    }

    /** Returns the engine's configurator if the engine is in service. */
    Optional<EngineConfigurator> configurator() {
        return role().filter(view -> view.readable() || view.writable())
                .flatMap(_ -> target)
                .map(Target::configurator);
    }

    Optional<RoleView> role() {
        return Optional.ofNullable(role);
    }

    /** Records the node's role, and returns whether the engine must be examined or compared again. */
    boolean setRole(RoleView next) {
        RoleView last = role;
        boolean findsFirstLeader = next.leader().isPresent() && !hasSeenLeader;
        if (!next.readable() || findsFirstLeader) {
            outages.incrementAndGet();
        }
        role = next;
        if (next.leader().isPresent()) {
            lastLeader = otherLeader(next);
            hasSeenLeader = true;
        }
        return next.readable()
                && (last == null || !last.readable() || !last.leader().equals(next.leader()));
    }

    /** Returns the leader if it is another node, and this engine has not been compared since it entered service. */
    Optional<NodeId> leaderToAsk() {
        return isCompared() ? Optional.empty() : role().flatMap(this::otherLeader);
    }

    boolean isCompared() {
        return comparedAfterOutage == outages.get();
    }

    /** Returns a number for {@link #markCompared}, to be read before the comparison. */
    long outageCount() {
        return outages.get();
    }

    void markCompared(long outageCount) {
        if (comparedAfterOutage != outageCount) {
            comparedAfterOutage = outageCount;
            notifyListeners();
        }
    }

    private Optional<NodeId> otherLeader(RoleView view) {
        return view.leader().filter(leader -> !leader.equals(localId));
    }

    /** Returns this node's part of the exchange. Does not block. */
    public EngineReport report() {
        return new EngineReport(store.values(), values);
    }

    /** Takes in another node's report, and returns whether it has changed the stored values. Blocks in that case. */
    boolean receive(NodeId node, EngineReport report) {
        StoredValues before = store.values();
        store.update(report.stored()::merge);
        EngineValues engine = report.engine();
        if (engine != null && !engine.equals(peers.put(node, engine))) {
            judge();
        }
        return !store.values().equals(before);
    }

    /**
     * Applies the cluster's values, and reads the engine's. Does nothing unless the engine is in service. Blocks.
     *
     * @throws EngineException if the engine does not respond
     */
    void examine() {
        synchronized (examination) {
            Optional<EngineConfigurator> running = configurator();
            if (running.isEmpty()) {
                return;
            }
            EngineConfigurator engine = running.get();
            if (store.isAdopting()) {
                Map<String, String> adopted = engine.adoptedValues();
                store.completeAdoption(adopted);
                log.info("{} keeps the adopted engine's settings for all nodes: {}", nodeName, new TreeMap<>(adopted));
            }
            EngineConfigurator.Values stored = storedValues();
            EngineConfigurator.Outcome outcome = engine.apply(stored);
            replicated = Map.copyOf(engine.replicatedValues());
            Set<String> configured = new HashSet<>(stored.merged().keySet());
            configured.addAll(replicated.keySet());
            EngineValues found = EngineValues.of(engine.list(), configured, outcome);
            boolean changed = !found.equals(values);
            values = found;
            judge();
            if (changed) {
                notifyListeners();
            }
        }
    }

    private void judge() {
        synchronized (this) {
            EngineValues own = values;
            if (own == null) {
                return;
            }
            Optional<EngineValues> leader = lastLeader.map(peers::get);
            SettingsVerdict next = SettingsVerdict.of(own, leader, startFailure());
            if (next.equals(verdict)) {
                return;
            }
            if (!next.differences().equals(verdict.differences())) {
                log.info(
                        "{} compared its engine settings with the leader's: differences={}",
                        nodeName,
                        next.differences());
            }
            verdict = next;
        }
        notifyListeners();
    }

    private Optional<String> startFailure() {
        return target.flatMap(Target::startValues).flatMap(StartValues::failure).map(StartValues.Failure::describe);
    }

    private void notifyListeners() {
        listeners.forEach(Runnable::run);
    }

    /** Returns whether the engine cannot take the cluster's value of a setting that affects results. */
    public boolean refusesDecisive() {
        return verdict.refusesDecisive();
    }

    /** Returns the role that the proxy must act on. This method is cheap enough to call for each statement. */
    public RoleView restrict(RoleView view) {
        if (!view.readable() || (isCompared() && !verdict.bansReads()) || target.isEmpty() || !follows(view.leader())) {
            return view;
        }
        return new RoleView(
                view.state(),
                view.reason(),
                view.epoch(),
                view.leader(),
                view.writable(),
                false,
                view.switching(),
                view.vacating());
    }

    private boolean follows(Optional<NodeId> leader) {
        return !leader.equals(Optional.of(localId));
    }

    /** Adds the state of the settings to the node's status. Does not block. */
    public NodeStatus addTo(NodeStatus status) {
        boolean servesAsFollower = status.readable() && follows(Optional.ofNullable(status.leader()));
        if (target.isPresent() && servesAsFollower && !isCompared()) {
            return status.withoutReads();
        }
        return verdict.addTo(status, nodeName, servesAsFollower);
    }
}
