package io.shareddb.api.admin.settings;

import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.settings.EngineConfigurator;
import io.shareddb.engine.settings.EngineSetting;
import io.shareddb.engine.settings.EngineSetting.Effect;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A validated change of engine settings.
 *
 * @param values the new values under the engine's own names; an empty one resets a setting
 * @param node the name of the only node that changes, or {@link StoredValues#ALL_NODES}
 * @param needRestart the settings that the engines read only when they start
 * @param warnings the consequences that a user may not expect
 */
public record EngineChange(
        Map<String, Optional<String>> values, String node, Set<String> needRestart, List<String> warnings) {

    /** The longest value, in characters. A value can end up on the engine's command line. */
    private static final int MAX_VALUE_LENGTH = 4096;

    /**
     * Validates all {@code values}, so that a change is stored whole or not at all.
     *
     * @param stored the names with a stored value, which can be reset even if the engine no longer has them
     * @throws ProblemException if a setting does not exist or is refused, or a value is invalid
     */
    static EngineChange validate(
            EngineConfigurator engine, Map<String, Optional<String>> values, String node, Set<String> stored) {
        Map<String, Optional<String>> valid = new LinkedHashMap<>();
        Set<String> needRestart = new LinkedHashSet<>();
        List<String> warnings = new ArrayList<>();
        values.forEach((name, value) -> {
            Optional<EngineSetting> found = engine.find(name);
            String ownName = found.map(EngineSetting::name).orElse(name);
            if (value.isEmpty() && stored.contains(ownName)) {
                valid.put(ownName, value);
            } else {
                EngineSetting setting = requireChangeable(name, found, node);
                valid.put(ownName, value.map(text -> validate(engine, setting, text)));
                value.flatMap(_ -> engine.caution(setting)).ifPresent(warnings::add);
            }
            if (found.filter(EngineSetting::needsRestart).isPresent()) {
                needRestart.add(ownName);
            }
        });
        return new EngineChange(valid, node, needRestart, warnings);
    }

    private static EngineSetting requireChangeable(String name, Optional<EngineSetting> found, String node) {
        EngineSetting setting = found.orElseThrow(() -> new ProblemException(new Problem(
                404,
                "no-such-setting",
                "No such setting",
                "the engine has no setting " + name,
                "Run 'shareddb engine-setting list' with a part of the name to find it.")));
        if (!setting.refusal().isEmpty()) {
            throw new ProblemException(new Problem(
                    409,
                    "setting-refused",
                    "This setting cannot be changed",
                    setting.name() + " cannot be changed: " + setting.refusal()));
        }
        if (!node.equals(StoredValues.ALL_NODES) && setting.effect() != Effect.RESOURCES) {
            throw new ProblemException(new Problem(
                    409,
                    "setting-refused",
                    "This setting is the same on all nodes",
                    "a node can have its own value only for a resource such as memory, and " + setting.name()
                            + " is none",
                    "Change it for all nodes."));
        }
        return setting;
    }

    private static String validate(EngineConfigurator engine, EngineSetting setting, String value) {
        if (value.length() > MAX_VALUE_LENGTH || value.chars().anyMatch(Character::isISOControl)) {
            String expected = "one line of at most " + MAX_VALUE_LENGTH + " characters";
            throw new ProblemException(Problem.invalid(setting.name(), value.length() + " characters", expected));
        }
        try {
            return engine.validate(setting, value);
        } catch (IllegalArgumentException e) {
            throw new ProblemException(Problem.invalid(setting.name(), value, String.valueOf(e.getMessage())));
        }
    }

    /** Describes one setting's change, such as {@code work_mem is '16MB' on node2}. */
    public String describe(String name) {
        return name
                + values.getOrDefault(name, Optional.empty())
                        .map(value -> " is '" + value + "'")
                        .orElse(" is reset")
                + (node.equals(StoredValues.ALL_NODES) ? " on all nodes" : " on " + node);
    }

    /** Describes the whole change. */
    String describe() {
        return values.keySet().stream().map(this::describe).collect(Collectors.joining(", "));
    }
}
