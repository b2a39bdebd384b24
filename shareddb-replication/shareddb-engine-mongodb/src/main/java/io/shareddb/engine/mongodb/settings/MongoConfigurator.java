package io.shareddb.engine.mongodb.settings;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.managed.MemoryBudget;
import io.shareddb.engine.mongodb.process.Commands;
import io.shareddb.engine.mongodb.process.Mongod;
import io.shareddb.engine.settings.ClusterSettings;
import io.shareddb.engine.settings.EngineConfigurator;
import io.shareddb.engine.settings.EngineSetting;
import io.shareddb.engine.settings.EngineSetting.Effect;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/** The settings of a node's {@code mongod}, across its restarts. Thread-safe. */
public final class MongoConfigurator implements EngineConfigurator {
    private static final String NO_SCRIPTING = "noscripting";

    /** The operator's own commands need sessions too, and would wait behind those of the clients. */
    private static final int MIN_SESSIONS = 10_000;

    private final StartOptions options;
    private final TrialServer trial;
    private final MemoryBudget memory;
    private final Set<String> suspended = new HashSet<>(); // Guarded by this, which also orders the engine's changes.

    /** The last description of each parameter, because the node lists about a thousand every few seconds. */
    private final Map<String, Description> descriptions = new ConcurrentHashMap<>();

    private volatile @Nullable RunningSettings running;
    private volatile @Nullable ClusterSettings cluster;

    private record Description(Parameter parameter, EngineSetting setting) {}

    public MongoConfigurator(Mongod.Home home, StartOptions options, MemoryBudget memory) {
        this.memory = memory;
        this.options = options;
        this.trial = new TrialServer(home);
    }

    /** Removes the temporary server that a killed operator has left. */
    public void deleteLeftovers() throws InterruptedException {
        try {
            trial.delete();
        } catch (IOException e) {
            throw new EngineException("cannot delete the files of a temporary engine: " + e, e);
        }
    }

    /** Takes charge of a new process, which has the cluster's {@code values} on its command line. Does not block. */
    public void onStart(Mongod server, Map<String, String> values) {
        running = new RunningSettings(server, values, options, trial);
    }

    private RunningSettings running() {
        return Optional.ofNullable(running).orElseThrow(() -> new EngineException("the engine has not started"));
    }

    @Override
    public void attach(ClusterSettings settings) {
        cluster = settings;
    }

    /** Returns the cluster's side of a client's change. */
    public ClusterSettings cluster() {
        return Optional.ofNullable(cluster).orElseThrow(() -> new EngineException("the node is not in a cluster"));
    }

    @Override
    public List<EngineSetting> list() {
        Mongod server = running().server();
        List<EngineSetting> settings = new ArrayList<>();
        RuntimeOption.readAll(server).forEach((option, value) -> settings.add(option.describe(value)));
        Parameter.readAll(server).values().forEach(parameter -> settings.add(describe(parameter)));
        settings.add(new EngineSetting(
                NO_SCRIPTING,
                Boolean.toString(!options.configuredArguments(NO_SCRIPTING).isEmpty()),
                "Whether the engine refuses JavaScript.",
                Effect.RESULTS,
                true,
                "restores need it too; use ENGINE_OPTIONS on every node"));
        return settings;
    }

    private EngineSetting describe(Parameter parameter) {
        Description last = descriptions.get(parameter.name());
        if (last == null || !last.parameter().equals(parameter)) {
            last = new Description(parameter, parameter.describe());
            descriptions.put(parameter.name(), last);
        }
        return last.setting();
    }

    /** Ignores the case, although the engine does not, because no two names differ only in that. */
    @Override
    public Optional<EngineSetting> find(String name) {
        return list().stream()
                .filter(setting -> setting.name().equalsIgnoreCase(name))
                .findFirst();
    }

    @Override
    public String validate(EngineSetting setting, String value) {
        String name = setting.name();
        Optional<RuntimeOption> option = RuntimeOption.named(name);
        if (option.isPresent()) {
            return option.get().validate(value);
        }
        Parameter parameter = require(Parameter.readAll(running().server()), name);
        BsonValue parsed = parameter.parse(value);
        if (name.equals("maxSessions") && parsed.asNumber().longValue() < MIN_SESSIONS) {
            throw new IllegalArgumentException("at least " + MIN_SESSIONS);
        }
        String text = Parameter.text(parsed);
        List<BsonDocument> commands =
                parameter.settableAtRuntime() ? List.of(Commands.document("setParameter", 1, name, parsed)) : List.of();
        Parameter accepted = require(trial.read(List.of(StartOptions.argument(name, text)), commands), name);
        // The engine would complete a document with fields that other versions lack.
        return parsed.isDocument() ? text : accepted.text();
    }

    private static Parameter require(Map<String, Parameter> parameters, String name) {
        return Optional.ofNullable(parameters.get(name))
                .orElseThrow(() -> new EngineException("the engine has no parameter " + name));
    }

    @Override
    public synchronized Outcome apply(Values values) {
        memory.resizeLiveCache(options.cacheMegabytes(options.admitted(values.merged())));
        return running().apply(values.merged(), suspended);
    }

    /** Makes the next {@link #apply} set or reset an option that a client's command has changed on the engine. */
    public synchronized void invalidate(RuntimeOption option) {
        running().invalidate(option);
    }

    /** Leaves a parameter to the caller, which restores its value before it calls {@link #resume}. */
    public synchronized void suspend(String name) {
        suspended.add(name);
    }

    public synchronized void resume(String name) {
        suspended.remove(name);
    }
}
