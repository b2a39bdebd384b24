package io.shareddb.api.admin.settings;

import io.shareddb.engine.settings.EngineConfigurator;
import io.shareddb.engine.settings.EngineSetting;
import io.shareddb.engine.settings.EngineSetting.Effect;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** An engine with a time zone, a cache, a connection limit that needs a restart, and a reserved log. */
final class FakeConfigurator implements EngineConfigurator {

    /** The values without the cluster's, as {@code ENGINE_OPTIONS} would give them. */
    final Map<String, String> options =
            new ConcurrentHashMap<>(Map.of("zone", "UTC", "cache", "1", "connections", "100"));

    final Set<String> unknownZones = ConcurrentHashMap.newKeySet();
    private final Map<String, String> values = new HashMap<>(options);

    synchronized String value(String name) {
        return values.getOrDefault(name, "");
    }

    @Override
    public synchronized List<EngineSetting> list() {
        return List.of(
                new EngineSetting("zone", value("zone"), "", Effect.RESULTS, false, ""),
                new EngineSetting("cache", value("cache"), "", Effect.RESOURCES, false, ""),
                new EngineSetting("connections", value("connections"), "", Effect.OTHER, true, ""),
                new EngineSetting("log", "on", "", Effect.OTHER, false, "replication depends on it"));
    }

    @Override
    public Optional<EngineSetting> find(String name) {
        return list().stream()
                .filter(setting -> setting.name().equals(name.toLowerCase(Locale.ROOT)))
                .findFirst();
    }

    @Override
    public String validate(EngineSetting setting, String value) {
        if (!setting.name().equals("zone") && !value.matches("\\d+")) {
            throw new IllegalArgumentException("a number");
        }
        return value;
    }

    @Override
    public synchronized Outcome apply(Values stored) {
        Map<String, String> wanted = new HashMap<>(options);
        wanted.putAll(stored.merged());
        String zone = wanted.getOrDefault("zone", "");
        boolean refused = unknownZones.contains(zone);
        if (!refused) {
            values.put("zone", zone);
        }
        values.put("cache", wanted.getOrDefault("cache", ""));
        return new Outcome(
                value("connections").equals(wanted.get("connections")) ? Set.of() : Set.of("connections"),
                refused ? Map.of("zone", "unknown time zone") : Map.of());
    }

    @Override
    public Map<String, String> adoptedValues() {
        return Map.of("zone", options.getOrDefault("zone", ""));
    }
}
