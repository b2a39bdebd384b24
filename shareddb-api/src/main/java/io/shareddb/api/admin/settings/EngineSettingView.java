package io.shareddb.api.admin.settings;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.shareddb.engine.settings.EngineSetting;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One engine setting across the cluster.
 *
 * @param value the value in effect on the leader
 * @param configured the cluster's value; null if {@code ENGINE_OPTIONS} or the default applies
 * @param effect the label of an {@link EngineSetting.Effect}
 * @param restart whether a change needs a restart of the engines
 * @param nodeValues the values that single nodes have instead of the cluster's, by node
 * @param nodes the values in effect that differ from {@code value}, by node. They are known only for settings that are
 *     configured or affect results.
 * @param pendingRestart the nodes on which the setting changes with the next restart
 * @param refused the reason of each node that cannot take the value
 */
public record EngineSettingView(
        String name,
        String value,
        @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable String configured,
        String description,
        String effect,
        boolean restart,
        Map<String, String> nodeValues,
        Map<String, String> nodes,
        List<String> pendingRestart,
        Map<String, String> refused) {

    /** Combines the leader's {@code setting} with the {@code engines} of all nodes, by node. */
    static EngineSettingView of(
            EngineSetting setting,
            @Nullable String configured,
            Map<String, String> nodeValues,
            SortedMap<String, EngineValues> engines) {
        String name = setting.name();
        Map<String, String> differing = new TreeMap<>();
        List<String> pending = new ArrayList<>();
        Map<String, String> refused = new TreeMap<>();
        engines.forEach((node, engine) -> {
            String value = engine.values().getOrDefault(name, setting.value());
            if (!value.equals(setting.value())) {
                differing.put(node, value);
            }
            if (engine.pendingRestart().contains(name)) {
                pending.add(node);
            }
            String refusal = engine.refused().get(name);
            if (refusal != null) {
                refused.put(node, refusal);
            }
        });
        return new EngineSettingView(
                name,
                setting.value(),
                configured,
                setting.description(),
                setting.effect().name().toLowerCase(Locale.ROOT),
                setting.needsRestart(),
                new TreeMap<>(nodeValues),
                differing,
                pending,
                refused);
    }
}
