package io.shareddb.engine.mongodb.settings;

import io.shareddb.engine.managed.ServerOption;
import io.shareddb.engine.mongodb.process.Mongod;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Combines the cluster's values with {@code ENGINE_OPTIONS}. Immutable. */
public final class StartOptions {
    private static final String PARAMETER_PREFIX = "--setParameter=";
    private static final Pattern NAME = Pattern.compile("[A-Za-z]\\w*");
    private static final Pattern NUMBER_OR_BOOLEAN = Pattern.compile("true|false|-?\\d+(\\.\\d+)?");

    private final Mongod.Home home;
    private final List<String> configured;

    /** Takes the arguments of {@code ENGINE_OPTIONS}. */
    public StartOptions(Mongod.Home home, List<String> configured) {
        this.home = home;
        this.configured = List.copyOf(configured);
    }

    /** Returns the values that may reach the command line. The others can come from a backup or another version. */
    public Map<String, String> admitted(Map<String, String> values) {
        Map<String, String> admitted = new TreeMap<>(values);
        admitted.entrySet()
                .removeIf(entry -> findRefusal(entry.getKey(), entry.getValue()).isPresent());
        return admitted;
    }

    /** Returns the reason why this node takes no such value, as far as it is known without an engine. */
    Optional<String> findRefusal(String name, String value) {
        Optional<RuntimeOption> option = RuntimeOption.named(name);
        if (option.isPresent()) {
            try {
                return option.get().findShortage(option.get().validate(value), home);
            } catch (IllegalArgumentException e) {
                return Optional.of("expected " + e.getMessage());
            }
        }
        if (!NAME.matcher(name).matches()) {
            return Optional.of("it is not the name of a parameter");
        }
        boolean harmless = NUMBER_OR_BOOLEAN.matcher(value).matches() || ParameterRules.admitsText(name);
        return ParameterRules.refusal(name)
                .or(() -> harmless ? Optional.empty() : Optional.of(ParameterRules.UNKNOWN_TEXT));
    }

    /** Returns the size of the cache for {@linkplain #admitted admitted} values. */
    public int cacheMegabytes(Map<String, String> values) {
        String size = values.get(RuntimeOption.CACHE_SIZE.settingName());
        return size == null ? home.cacheMegabytes() : RuntimeOption.mebibytes(size);
    }

    /**
     * Returns the arguments for {@linkplain #admitted admitted} values other than the cache size. A value replaces the
     * configured option, because the engine refuses a setting that its options name twice.
     */
    public List<String> arguments(Map<String, String> values) {
        List<String> arguments = new ArrayList<>(configured);
        arguments.removeIf(argument -> values.containsKey(settingOf(argument)));
        values.forEach((name, value) -> {
            if (!name.equals(RuntimeOption.CACHE_SIZE.settingName())) {
                arguments.add(argument(name, value));
            }
        });
        return arguments;
    }

    static String argument(String name, String value) {
        return (RuntimeOption.named(name).isPresent() ? "--" : PARAMETER_PREFIX) + name + "=" + value;
    }

    /** Returns the configured arguments that set {@code name}. */
    List<String> configuredArguments(String name) {
        return configured.stream()
                .filter(argument -> settingOf(argument).equals(name))
                .toList();
    }

    /** Returns the value that an option has without the cluster's. */
    String resetValue(RuntimeOption option) {
        Optional<String> value = configuredArguments(option.settingName()).stream()
                .findFirst()
                .flatMap(argument -> ServerOption.of(argument).value());
        return option.resetValue(value, home);
    }

    /** Some parameters also have an option, such as {@code --notablescan}. */
    private static String settingOf(String argument) {
        String name = ServerOption.of(argument.replaceFirst("^" + PARAMETER_PREFIX, "--"))
                .name();
        return name.equals("verbose") ? "logLevel" : name;
    }
}
