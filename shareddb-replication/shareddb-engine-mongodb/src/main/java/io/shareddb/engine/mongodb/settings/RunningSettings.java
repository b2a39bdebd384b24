package io.shareddb.engine.mongodb.settings;

import static io.shareddb.engine.mongodb.process.Commands.document;

import io.shareddb.engine.Engine;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.mongodb.process.Mongod;
import io.shareddb.engine.settings.EngineConfigurator.Outcome;
import io.shareddb.engine.settings.EngineSetting;
import io.shareddb.engine.settings.EngineSetting.Effect;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Changes the settings of one {@code mongod} process, and remembers how to reset them. Not thread-safe. */
final class RunningSettings {
    private static final Logger log = LoggerFactory.getLogger(RunningSettings.class);

    private final Mongod server;
    private final StartOptions options;
    private final TrialServer trial;
    private final Map<String, String> started;

    /** The cluster's values that the process has taken, at its start or since. */
    private final Map<String, String> taken;

    /** The values that parameters have without the cluster's, as far as they are known. */
    private final Map<String, BsonValue> resetValues = new HashMap<>();

    /** The last attempt for each setting that has one, so that a value is not sent again and again. */
    private final Map<String, Attempt> attempts = new HashMap<>();

    private record Attempt(Optional<String> value, Result result) {}

    private sealed interface Result {}

    private record Taken() implements Result {}

    private record Pending() implements Result {}

    private record Refused(String reason) implements Result {}

    /** Takes charge of a process that has the cluster's values {@code started} on its command line. */
    RunningSettings(Mongod server, Map<String, String> started, StartOptions options, TrialServer trial) {
        this.server = server;
        this.started = Map.copyOf(started);
        this.taken = new HashMap<>(started);
        this.options = options;
        this.trial = trial;
    }

    Mongod server() {
        return server;
    }

    /** Makes the next {@link #apply} set or reset an option that a client may have changed. */
    void invalidate(RuntimeOption option) {
        taken.put(option.settingName(), "");
        attempts.remove(option.settingName());
    }

    /** Sets and resets all settings except the {@code suspended} ones. */
    Outcome apply(Map<String, String> wanted, Set<String> suspended) {
        Set<String> names = new TreeSet<>(taken.keySet());
        names.addAll(wanted.keySet());
        attempts.keySet().retainAll(names);
        names.removeAll(suspended);
        Set<String> pending = new HashSet<>();
        Map<String, String> refused = new HashMap<>();
        for (String name : names) {
            Optional<String> value = Optional.ofNullable(wanted.get(name));
            Attempt attempt = attempts.get(name);
            if (attempt == null || !attempt.value().equals(value) || hasDrifted(name, attempt)) {
                attempt = new Attempt(value, change(name, value));
                attempts.put(name, attempt);
            }
            switch (attempt.result()) {
                case Taken _ -> {}
                case Pending _ -> pending.add(name);
                case Refused(String reason) -> refused.put(name, reason);
            }
        }
        return new Outcome(pending, refused);
    }

    /** Detects a change through the engine's own port. The nodes do not compare the values that they have applied. */
    private boolean hasDrifted(String name, Attempt attempt) {
        if (!(attempt.result() instanceof Taken) || ParameterRules.effect(name) != Effect.RESULTS) {
            return false;
        }
        return !attempt.value().equals(Parameter.read(server, name).map(Parameter::text));
    }

    private Result change(String name, Optional<String> value) {
        Optional<String> refusal = value.flatMap(text -> options.findRefusal(name, text));
        if (refusal.isPresent()) {
            return new Refused(refusal.get());
        }
        Result result;
        try {
            Optional<RuntimeOption> option = RuntimeOption.named(name);
            result = option.isPresent() ? changeOption(option.get(), value) : changeParameter(name, value);
        } catch (IllegalArgumentException e) {
            result = new Refused("expected " + e.getMessage());
        }
        if (result instanceof Taken) {
            if (!value.equals(Optional.ofNullable(taken.get(name)))) {
                log.info("changed an engine setting: name={} value={}", name, value.orElse("(reset)"));
            }
            value.ifPresentOrElse(text -> taken.put(name, text), () -> taken.remove(name));
        }
        // Some defaults, such as a 0 that stands for "automatic", are not valid in a command.
        return result instanceof Refused && value.isEmpty() ? new Pending() : result;
    }

    private Result changeOption(RuntimeOption option, Optional<String> value) {
        return run(option.command(value.map(option::validate).orElseGet(() -> options.resetValue(option))));
    }

    private Result changeParameter(String name, Optional<String> value) {
        Parameter parameter = Parameter.read(server, name).orElse(null);
        if (parameter == null) {
            return new Refused("this version of the engine has no such parameter");
        }
        EngineSetting setting = parameter.describe();
        if (!setting.refusal().isEmpty()) {
            return new Refused(setting.refusal());
        }
        Optional<BsonValue> parsed = value.map(parameter::parse);
        if (setting.needsRestart()) {
            boolean inEffect =
                    value.equals(Optional.ofNullable(started.get(name))) || value.equals(Optional.of(parameter.text()));
            return inEffect ? new Taken() : new Pending();
        }
        if (!taken.containsKey(name)) {
            resetValues.put(name, parameter.value());
        } else if (parsed.isEmpty() || parameter.value().isDocument()) {
            Result reset = set(name, resetValue(parameter));
            if (parsed.isEmpty()) {
                return reset;
            }
        }
        Result result = set(name, parsed.orElseThrow());
        return value.equals(Optional.ofNullable(started.get(name))) && result instanceof Pending ? new Taken() : result;
    }

    /** The engine merges a document into the present one, so a reset restores each field that the cluster has set. */
    private BsonValue resetValue(Parameter parameter) {
        String name = parameter.name();
        BsonValue value = resetValues.computeIfAbsent(
                name,
                _ -> trial.read(options.configuredArguments(name), List.of())
                        .getOrDefault(name, parameter)
                        .value());
        if (value instanceof BsonDocument fields) {
            BsonDocument changed = fields.clone();
            BsonValue last = parameter.parse(Objects.requireNonNull(taken.get(name)));
            changed.keySet().retainAll(last.asDocument().keySet());
            return changed;
        }
        return value;
    }

    private Result set(String name, BsonValue value) {
        return run(document("setParameter", 1, name, value));
    }

    private Result run(BsonDocument command) {
        try {
            server.admin(command, Engine.LEADER_READ_TIMEOUT);
            return new Taken();
        } catch (EngineException e) {
            return switch (Mongod.errorCode(e)) {
                case TrialServer.NEEDS_RESTART -> new Pending();
                case "", "MaxTimeMSExpired", "LockTimeout", "InterruptedDueToReplStateChange" -> throw e;
                default -> new Refused(String.valueOf(e.getMessage()));
            };
        }
    }
}
