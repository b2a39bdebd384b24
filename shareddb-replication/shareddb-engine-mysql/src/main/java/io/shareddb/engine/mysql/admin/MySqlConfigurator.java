package io.shareddb.engine.mysql.admin;

import static io.shareddb.engine.mysql.variables.VariableRules.BUFFER_POOL;
import static io.shareddb.engine.mysql.variables.VariableRules.TIME_ZONE;

import io.shareddb.engine.Engine;
import io.shareddb.engine.managed.MemoryBudget;
import io.shareddb.engine.mysql.catalog.Catalog;
import io.shareddb.engine.mysql.catalog.TableName;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.flavor.MySqlAdministration;
import io.shareddb.engine.mysql.flavor.MySqlFlavor;
import io.shareddb.engine.mysql.variables.AdoptedValues;
import io.shareddb.engine.mysql.variables.Assignments;
import io.shareddb.engine.mysql.variables.EngineStart;
import io.shareddb.engine.mysql.variables.ValueCheck;
import io.shareddb.engine.mysql.variables.VariableCatalog;
import io.shareddb.engine.mysql.variables.VariableCatalog.Variable;
import io.shareddb.engine.mysql.variables.VariableRules;
import io.shareddb.engine.settings.ClusterSettings;
import io.shareddb.engine.settings.EngineConfigurator;
import io.shareddb.engine.settings.EngineSetting;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a MariaDB or MySQL engine. Dynamic variables are replicated through {@link VariableSync}. The nodes
 * store the variables that an engine needs at its start, including the size of the buffer pool. Thread-safe.
 */
public final class MySqlConfigurator implements EngineConfigurator {
    private static final String OPTION_REASON =
            "the engine reads it only at its start, and it is fixed or belongs in ENGINE_OPTIONS";

    /** A larger step beyond the leader's memory is probably a mistake, which an external engine might not survive. */
    private static final int MAX_POOL_GROWTH = 8;

    /** The state that belongs to one start of the engine. */
    private static final class Run {
        final EngineAccess access;
        final VariableSync sync;
        volatile Map<String, Variable> catalog = Map.of(); // Empty until its first use.

        Run(EngineAccess access, VariableSync sync) {
            this.access = access;
            this.sync = sync;
        }
    }

    private final MySqlFlavor flavor;
    private final Supplier<EngineAccess> access;
    private final EngineStart start;
    private final Set<String> authors = new TreeSet<>(); // Guarded by this. The accounts of unrecorded statements.
    private volatile @Nullable ClusterSettings cluster;
    private @Nullable Run run; // Guarded by this.

    /**
     * Creates an instance for an engine that need not run yet.
     *
     * @param access supplies a new object for each start of the engine, and throws while the engine is stopped
     */
    public MySqlConfigurator(MySqlFlavor flavor, Supplier<EngineAccess> access, EngineStart start) {
        this.flavor = flavor;
        this.access = access;
        this.start = start;
    }

    @Override
    public void attach(ClusterSettings settings) {
        cluster = settings;
    }

    /** Returns an administration interface that applies the cluster's settings in role changes. Does not block. */
    public MySqlAdministration administer() {
        if (cluster == null) {
            return flavor.administer(access.get());
        }
        Run current = run();
        return ((SqlEngine) flavor.administer(current.access)).using(current.sync);
    }

    @SuppressWarnings("ReferenceEquality") // Each start has its own object.
    private synchronized Run run() {
        EngineAccess current = access.get();
        if (run == null || run.access != current) {
            VariableSync sync = ((SqlEngine) flavor.administer(current)).variables();
            VariableRules rules = sync.rules();
            run = new Run(
                    current,
                    sync.on(new VariableSync.Node(() -> acceptedValues(rules), start.baseline(), this::publish)));
        }
        return run;
    }

    /** Names the account whose statement has just set variables. Does not block. */
    public synchronized void attributeChanges(String account) {
        authors.add(account);
    }

    private synchronized String takeAuthor() {
        String author = String.join(", ", authors);
        authors.clear();
        return author;
    }

    private void publish(VariableSync.Changes changes) {
        String author = takeAuthor();
        ClusterSettings settings = cluster;
        if (settings != null && !changes.replicated().isEmpty()) {
            settings.audit(changes.replicated(), author);
        }
        if (settings != null && !changes.requested().isEmpty()) {
            settings.change(changes.requested(), author);
        }
    }

    private Values acceptedValues(VariableRules rules) {
        ClusterSettings settings = cluster;
        Values values = settings == null ? Values.NONE : settings.values();
        Map<String, String> shared = new HashMap<>(values.cluster());
        Map<String, String> own = new HashMap<>(values.own());
        shared.entrySet().removeIf(entry -> refusal(rules, entry).isPresent());
        own.entrySet().removeIf(entry -> refusal(rules, entry).isPresent());
        return new Values(shared, own);
    }

    private Optional<String> refusal(VariableRules rules, Map.Entry<String, String> stored) {
        return rules.refusal(stored.getKey()).or(() -> start.refusal(stored.getKey(), stored.getValue()));
    }

    private static <T> T withSession(Run run, Function<AdminSession, T> work) {
        try (AdminSession session = AdminSession.open(run.access.administration(), Engine.LEADER_READ_TIMEOUT)) {
            return work.apply(session);
        }
    }

    /** Returns the descriptions of the variables that no rule refuses. */
    private static Map<String, Variable> catalog(Run run, AdminSession session) {
        if (run.catalog.isEmpty()) {
            Set<String> names = new HashSet<>(Assignments.read(session).keySet());
            names.removeIf(name -> run.sync.rules().refusal(name).isPresent());
            run.catalog = Map.copyOf(VariableCatalog.read(session, names));
        }
        return run.catalog;
    }

    @Override
    public List<EngineSetting> list() {
        Run current = run();
        return withSession(
                current,
                session -> new TreeMap<>(Assignments.read(session))
                        .entrySet().stream()
                                .filter(entry -> !current.sync.rules().isSecret(entry.getKey()))
                                .map(entry -> describe(current, session, entry.getKey(), entry.getValue()))
                                .toList());
    }

    @Override
    public Optional<EngineSetting> find(String spelling) {
        Run current = run();
        return withSession(current, session -> {
            Map<String, String> values = Assignments.read(session);
            String given = spelling.toLowerCase(Locale.ROOT).replace('-', '_');
            String name = VariableRules.resolve(given.equals("default_time_zone") ? TIME_ZONE : given, values.keySet());
            return Optional.ofNullable(values.get(name))
                    .map(value -> describe(
                            current, session, name, current.sync.rules().isSecret(name) ? "" : value));
        });
    }

    private static EngineSetting describe(Run run, AdminSession session, String name, String value) {
        Variable variable = catalog(run, session).get(name);
        boolean readOnly = variable != null && variable.readOnly();
        boolean changeable = variable != null && (!readOnly || VariableRules.isStartOption(name));
        return new EngineSetting(
                name,
                name.equals(TIME_ZONE) ? run.sync.comparableZone(session, value) : value,
                variable == null ? "" : variable.description(),
                VariableRules.effect(name, run.sync.state().targets().containsKey(name)),
                readOnly,
                run.sync.rules().refusal(name).orElse(changeable ? "" : OPTION_REASON));
    }

    @Override
    public String validate(EngineSetting setting, String value) {
        Run current = run();
        String name = setting.name();
        return withSession(current, session -> {
            Variable variable = catalog(current, session).get(name);
            if (variable == null) {
                throw new IllegalArgumentException("no value, because " + setting.refusal());
            }
            String valid = new ValueCheck(name, variable, Assignments.read(session)).validate(session, value);
            if (VariableRules.FULL_TEXT.contains(name) && !valid.equals(setting.value())) {
                requireNoFullTextIndex(session, setting.value());
            }
            if (name.equals(BUFFER_POOL)) {
                long max =
                        Math.max(MemoryBudget.systemLimit() << 20, MAX_POOL_GROWTH * Long.parseLong(setting.value()));
                if (Long.parseLong(valid) > max) {
                    throw new IllegalArgumentException("at most " + (max >> 20) + "M, given the leader's memory");
                }
            }
            return name.equals(TIME_ZONE) ? current.sync.portableZone(session, valid) : valid;
        });
    }

    /** The engines restart at different times, so each would index other rows with the new value. */
    private static void requireNoFullTextIndex(AdminSession session, String current) {
        List<TableName> tables = Catalog.of(session).fullTextTables();
        if (!tables.isEmpty()) {
            throw new IllegalArgumentException(
                    current + " while a table such as " + tables.getFirst().quoted()
                            + " has a FULLTEXT index; drop these indexes, and create them again after the restart");
        }
    }

    @Override
    public Outcome apply(Values values) {
        Run current = run();
        return withSession(current, session -> {
            current.sync.apply(session);
            VariableSync.State state = current.sync.state();
            Map<String, String> refused = new HashMap<>(state.refused());
            values.merged()
                    .entrySet()
                    .forEach(entry -> refusal(current.sync.rules(), entry)
                            .ifPresent(reason -> refused.put(entry.getKey(), reason)));
            Map<String, String> needRestart = new HashMap<>(state.targets());
            needRestart.keySet().retainAll(state.readOnly());
            long pool = start.resizePool(Optional.ofNullable(state.targets().get(BUFFER_POOL)));
            if (pool > state.maxPool()) {
                needRestart.put(BUFFER_POOL, String.valueOf(pool));
            }
            Set<String> pending = new HashSet<>(start.startedWith(session));
            pending.retainAll(catalog(current, session).keySet());
            pending.removeIf(name -> state.targets().containsKey(name) || name.equals(BUFFER_POOL));
            needRestart.forEach((name, value) -> start.obstacle(name, value)
                    .ifPresentOrElse(reason -> refused.put(name, reason), () -> pending.add(name)));
            return new Outcome(pending, refused);
        });
    }

    @Override
    public Map<String, String> adoptedValues() {
        Run current = run();
        if (current.access.managed()) {
            return Map.of();
        }
        return withSession(current, session -> {
            Map<String, String> changeable = new HashMap<>();
            Assignments.read(session).forEach((name, value) -> {
                if (describe(current, session, name, value).refusal().isEmpty()) {
                    changeable.put(name, name.equals(TIME_ZONE) ? current.sync.portableZone(session, value) : value);
                }
            });
            return AdoptedValues.select(changeable, VariableCatalog.origins(session));
        });
    }

    @Override
    public Map<String, String> replicatedValues() {
        return run().sync.state().replicated();
    }

    @Override
    public Set<String> replicate(Map<String, Optional<String>> changes) {
        Run current = run();
        return withSession(current, session -> {
            Map<String, Variable> catalog = catalog(current, session);
            Set<String> recorded = current.sync.state().replicated().keySet();
            Map<String, Optional<String>> dynamic = new HashMap<>(changes);
            dynamic.entrySet().removeIf(change -> {
                Variable variable = catalog.get(change.getKey());
                boolean stored = variable == null
                        || variable.readOnly()
                        || change.getKey().equals(BUFFER_POOL);
                return stored && !(change.getValue().isEmpty() && recorded.contains(change.getKey()));
            });
            if (!dynamic.isEmpty()) {
                current.sync.change(session, dynamic);
            }
            return Set.copyOf(dynamic.keySet());
        });
    }
}
