package io.shareddb.engine.postgresql.settings;

import io.shareddb.engine.postgresql.process.ServerHome;
import io.shareddb.engine.postgresql.process.ServerSettings;
import io.shareddb.engine.postgresql.wal.ControlFile;
import java.io.IOException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Combines a node's own options with the cluster's values, for one installation. Thread-safe. Methods block. */
public final class NodeConfiguration {
    private final ServerHome home;
    private final ServerSettings base;
    private final SettingParser parser;

    /**
     * The settings that a server should have.
     *
     * @param refused the reason for each of the cluster's values that {@code settings} lacks
     */
    record Resolution(ServerSettings settings, Map<String, String> refused) {}

    /** Creates a configuration in which the cluster's values override those of {@code base}. */
    public NodeConfiguration(ServerHome home, ServerSettings base) {
        this.home = home;
        this.base = base;
        this.parser = new SettingParser(home);
    }

    ServerHome home() {
        return home;
    }

    ServerSettings base() {
        return base;
    }

    SettingParser parser() {
        return parser;
    }

    /** Writes the file for one start of the server. A value that the server would reject is left out. */
    public ConfigurationFile prepareStart(Map<String, String> values) throws IOException {
        return new ConfigurationFile(this, resolve(values).settings());
    }

    Resolution resolve(Map<String, String> values) {
        ServerSettings settings = base;
        Map<String, String> refused = new TreeMap<>();
        for (Map.Entry<String, String> entry : values.entrySet()) {
            String name = entry.getKey().toLowerCase(Locale.ROOT);
            if (!refusal(name).isEmpty()) {
                refused.put(entry.getKey(), refusal(name));
                continue;
            }
            try {
                String value = check(name, entry.getValue());
                settings = name.equals(ServerSettings.PRELOAD)
                        ? settings.withOptionalLibraries(value)
                        : settings.with(name, value);
            } catch (IllegalArgumentException e) {
                refused.put(entry.getKey(), "expected " + e.getMessage());
            }
        }
        return new Resolution(settings, refused);
    }

    /** Returns the reason why the cluster cannot change the setting with a name in lower case, or an empty string. */
    String refusal(String name) {
        return SettingPolicy.refusal(name, parser.definition(name).isPresent());
    }

    /**
     * Checks the value of a setting without a {@link #refusal}. Only a server can check the value of a module.
     *
     * @return the value to use
     * @throws IllegalArgumentException for an invalid value; the message says what was expected
     */
    String check(String name, String value) {
        if (value.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException("one line without control characters");
        }
        if (name.contains(".")) {
            return value;
        }
        if (name.equals(ServerSettings.PRELOAD)) {
            return parser.parse(name, checkLibraries(value));
        }
        String parsed = parser.parse(name, value);
        SettingPolicy.checkMinimum(name, parsed);
        // A reload would complete a partial DateStyle from each engine's earlier value.
        return SettingPolicy.affectsResults(name) || ControlFile.LIMITS.contains(name) ? parsed : value;
    }

    private static String checkLibraries(String value) {
        if (!ServerSettings.libraries(value).stream().allMatch(ServerSettings::isOptionalLibrary)) {
            throw new IllegalArgumentException("only libraries that observe or tune a server, such as auto_explain;"
                    + " others belong into ENGINE_OPTIONS");
        }
        return String.join(",", ServerSettings.libraries(value));
    }

    /** Returns the limits of the last primary, below which a standby does not start. */
    Map<String, Integer> limits() throws IOException {
        return ControlFile.read(home.data()).limits();
    }

    /** Returns those of {@code settings} that the cluster may change, and that apply at a restart or at a reload. */
    Map<String, String> changeable(ServerSettings settings, boolean needsRestart) {
        Map<String, String> selected = new HashMap<>(settings.values());
        selected.keySet().removeIf(name -> !refusal(name).isEmpty() || needsRestart(name) != needsRestart);
        return selected;
    }

    /** A module's setting counts as reloadable. It stays in the file, so the server itself notices a change. */
    private boolean needsRestart(String name) {
        return parser.definition(name)
                .filter(SettingParser.Definition::needsRestart)
                .isPresent();
    }
}
