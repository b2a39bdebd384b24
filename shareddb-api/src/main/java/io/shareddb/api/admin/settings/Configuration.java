package io.shareddb.api.admin.settings;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The settings that were changed for all nodes of a cluster, as backups and the archive store them. It contains no
 * value of a single node. All maps are ordered by name.
 *
 * @param node the live settings of the nodes
 * @param engine the engine settings that each node stores
 * @param replicated the engine settings that are part of the data, and return with it
 * @param overridden the values in the writer's startup configuration that {@code node} and {@code engine} override
 * @param withheld the names of the settings that were omitted, because their values may be secrets
 */
public record Configuration(
        Map<String, String> node,
        Map<String, String> engine,
        Map<String, String> replicated,
        Map<String, String> overridden,
        List<String> withheld) {
    public static final Configuration NONE = new Configuration(Map.of(), Map.of(), Map.of(), Map.of(), List.of());

    /** Matches {@code app.jwt_secret} and {@code ldapQueryPassword}, but not {@code password_encryption}. */
    private static final Pattern SECRET_NAME = Pattern.compile(
            "(?i)secret|(pass|password|passwd|pwd|passphrase|token|keys?|credentials?|salt|conninfo|dsn)$");

    /** Matches a credential in a connection string, a URL, a JSON document or a statement. */
    private static final Pattern SECRET_VALUE =
            Pattern.compile("(?i)(password|passwd|pwd|secret|token|(api|access|secret|private)_?key)[\"']?\\s*[=:]"
                    + "|://[^/\\s]*@|identified\\s+(by|with)|private key");

    private static final Pattern SWITCH = Pattern.compile("(?i)on|off|true|false|0|1|");

    public Configuration {
        node = sorted(node);
        engine = sorted(engine);
        replicated = sorted(replicated);
        overridden = sorted(overridden);
        withheld = List.copyOf(withheld);
    }

    private static Map<String, String> sorted(Map<String, String> values) {
        return Collections.unmodifiableMap(new TreeMap<>(values));
    }

    /** Returns a copy without the values that look like secrets. */
    public Configuration withoutSecrets() {
        Set<String> names = new TreeSet<>(withheld);
        for (Map<String, String> values : List.of(node, engine, replicated, overridden)) {
            values.entrySet().stream()
                    .filter(setting -> isSecret(setting.getKey(), setting.getValue()))
                    .forEach(setting -> names.add(setting.getKey()));
        }
        return new Configuration(
                without(node, names),
                without(engine, names),
                without(replicated, names),
                without(overridden, names),
                List.copyOf(names));
    }

    private static boolean isSecret(String name, String value) {
        return SECRET_VALUE.matcher(value).find()
                || (SECRET_NAME.matcher(name).find() && !SWITCH.matcher(value).matches());
    }

    private static Map<String, String> without(Map<String, String> values, Set<String> names) {
        Map<String, String> rest = new TreeMap<>(values);
        rest.keySet().removeAll(names);
        return rest;
    }

    /** Returns a copy with other {@link #replicated} values. */
    public Configuration withReplicated(Map<String, String> values) {
        return new Configuration(node, engine, values, overridden, withheld);
    }
}
