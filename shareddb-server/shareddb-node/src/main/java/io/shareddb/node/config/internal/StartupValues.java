package io.shareddb.node.config.internal;

import io.shareddb.api.admin.settings.Configuration;
import io.shareddb.cluster.member.RebuildPoint;
import io.shareddb.node.config.Setting;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The values that a node's startup configuration states, and that live settings override. Immutable.
 *
 * <p>A rebuild keeps that order if the new node states the same value as the lost one did. A different value is a
 * decision about the new cluster, so it wins over the archived live setting.
 */
public final class StartupValues {
    private static final Pattern ENGINE_OPTION =
            Pattern.compile("-*(?:loose[-_]|setParameter=)?([\\w.-]+)=(.*)", Pattern.DOTALL);

    private final Map<String, String> node = new HashMap<>();
    private final Map<String, String> engine = new HashMap<>();

    /** Reads a configuration to which no live setting has been applied. */
    public StartupValues(NodeConfig startup) {
        for (Setting setting : Setting.values()) {
            if (setting.isChangeable() && startup.settings().isSet(setting)) {
                node.put(setting.name(), startup.settings().text(setting));
            }
        }
        for (String option : startup.engine().options()) {
            Matcher assignment = ENGINE_OPTION.matcher(option);
            if (assignment.matches()) {
                engine.put(normalize(assignment.group(1)), assignment.group(2));
            }
        }
    }

    private static String normalize(String engineSetting) {
        return engineSetting.replace('-', '_').toLowerCase(Locale.ROOT);
    }

    private Optional<String> ofNode(String name) {
        return Optional.ofNullable(node.get(name));
    }

    private Optional<String> ofEngine(String name) {
        return Optional.ofNullable(engine.get(normalize(name)));
    }

    /** Returns the live settings together with the startup values that they override. */
    public Configuration describe(Map<String, String> liveNode, Map<String, String> liveEngine) {
        Map<String, String> overridden = new HashMap<>();
        liveNode.keySet().forEach(name -> ofNode(name).ifPresent(value -> overridden.put(name, value)));
        liveEngine.keySet().forEach(name -> ofEngine(name).ifPresent(value -> overridden.put(name, value)));
        return new Configuration(liveNode, liveEngine, Map.of(), overridden, List.of());
    }

    /** Selects the archived settings with which a rebuilt cluster starts. The omissions begin with {@code caveat}. */
    public RebuildPoint.Settings select(Configuration archived, Optional<String> caveat) {
        List<String> omissions = new ArrayList<>(caveat.stream().toList());
        Map<String, String> restoredNode = new HashMap<>();
        archived.node().forEach((name, value) -> {
            if (Setting.ofVariable(name).filter(Setting::isChangeable).isEmpty()) {
                omissions.add(name + " is not restored, because it is not a live setting.");
            } else if (isRestated(archived, name, value, ofNode(name))) {
                omissions.add(name + "=" + value + " is not restored, because the configuration has a new value.");
            } else {
                restoredNode.put(name, value);
            }
        });
        Map<String, String> restoredEngine = new HashMap<>();
        archived.engine().forEach((name, value) -> {
            if (isRestated(archived, name, value, ofEngine(name))) {
                omissions.add(name + "=" + value + " is not restored, because ENGINE_OPTIONS has a new value.");
            } else {
                restoredEngine.put(name, value);
            }
        });
        for (String name : archived.withheld()) {
            omissions.add(name + " was not archived, because it may be a secret; set it again.");
        }
        return new RebuildPoint.Settings(restoredNode, restoredEngine, omissions);
    }

    private static boolean isRestated(Configuration archived, String name, String live, Optional<String> stated) {
        return stated.filter(value -> !value.equals(live)
                        && !value.equals(archived.overridden().get(name)))
                .isPresent();
    }
}
