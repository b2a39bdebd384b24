package io.shareddb.node.config;

import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Settings as text, and where each was given: flags come before the environment, which comes before the file.
 * Immutable.
 */
public final class SettingSources {
    /** The command line reads these, often in the shell from which nodes are started. */
    private static final Set<String> OF_CLIENTS =
            Set.of("SHAREDDB_URL", "SHAREDDB_TOKEN", "SHAREDDB_USER", "SHAREDDB_PASSWORD", "SHAREDDB_PROFILE");

    /** Kubernetes and Docker's links describe each service of a network with such variables and values. */
    private static final Pattern SERVICE_VARIABLE =
            Pattern.compile(".*_(SERVICE_(HOST|PORT.*)|PORT_\\d+_(TCP|UDP|SCTP).*)");

    private static final Pattern SERVICE_URL = Pattern.compile("(tcp|udp|sctp)://");

    private final Map<Setting, String> values = new EnumMap<>(Setting.class);
    private final Map<Setting, String> sources = new EnumMap<>(Setting.class);
    private final List<String> problems = new ArrayList<>();

    SettingSources(Map<String, String> environment, Map<Setting, String> flags) {
        addEnvironment(environment);
        values.keySet().forEach(setting -> sources.put(setting, "environment"));
        flags.forEach((setting, value) -> {
            values.put(setting, value.strip());
            sources.put(setting, "command line");
        });
        String file = values.getOrDefault(Setting.CONFIG_FILE, "");
        if (!file.isEmpty()) {
            addFile(file);
            values.keySet().forEach(setting -> sources.putIfAbsent(setting, file));
        }
    }

    private SettingSources(SettingSources given, Map<Setting, String> changed) {
        values.putAll(given.values);
        sources.putAll(given.sources);
        changed.forEach((setting, value) -> {
            values.put(setting, value);
            sources.put(setting, "cluster");
        });
    }

    /** The same with values that were changed for the whole cluster. */
    SettingSources with(Map<Setting, String> changed) {
        return new SettingSources(this, changed);
    }

    /** {@code command line}, {@code environment}, a file's name, {@code cluster}, or {@code default}. */
    public String source(Setting setting) {
        return given(setting) ? sources.getOrDefault(setting, "default") : "default";
    }

    /** The text given for {@code setting}, else its default; empty when there is neither. */
    public String text(Setting setting) {
        String value = values.getOrDefault(setting, "");
        return value.isEmpty() ? setting.defaultText() : value;
    }

    /** Whether somebody gave it a value. */
    boolean given(Setting setting) {
        return !values.getOrDefault(setting, "").isEmpty();
    }

    /** Names that are no settings, settings given twice, files that cannot be read. */
    List<String> problems() {
        return List.copyOf(problems);
    }

    private void addEnvironment(Map<String, String> environment) {
        new TreeMap<>(environment).forEach((variable, value) -> {
            Optional<Setting> setting = Setting.ofVariable(variable);
            if (describesService(variable, value)) {
                return;
            }
            if (setting.isPresent()) {
                String prefixed = Setting.PREFIX + setting.get();
                String stronger = environment.getOrDefault(prefixed, "");
                if (variable.equals(prefixed) || stronger.isBlank() || describesService(prefixed, stronger)) {
                    addVariable(setting.get(), variable, value.strip());
                }
            } else if (!OF_CLIENTS.contains(variable)
                    && (variable.startsWith(Setting.PREFIX)
                            || Misspelling.of(variable).isPresent())) {
                unknown(variable, Misspelling.of(variable).map(Setting::name));
            }
        });
    }

    private static boolean describesService(String variable, String value) {
        return SERVICE_VARIABLE.matcher(variable).matches()
                || (variable.endsWith("_PORT") && SERVICE_URL.matcher(value).lookingAt());
    }

    /** Tells whether a source names {@code setting} but gives it no value, as an unset variable in a template does. */
    boolean isBlank(Setting setting) {
        return values.containsKey(setting) && !given(setting);
    }

    private void addVariable(Setting setting, String variable, String value) {
        if (value.isEmpty()) {
            values.putIfAbsent(setting, "");
            return;
        }
        String former = values.put(setting, value);
        if (former != null && !former.isEmpty() && !former.equals(value)) {
            problems.add(variable + ": given twice with different values (expected: only one variable for "
                    + setting.name() + ")");
        }
    }

    private void addFile(String file) {
        Properties properties = new Properties();
        try (Reader reader = Files.newBufferedReader(Path.of(file), StandardCharsets.UTF_8)) {
            properties.load(reader);
        } catch (IOException | IllegalArgumentException e) {
            problems.add(
                    "CONFIG_FILE: " + file + " (expected: a readable file of name=value; " + FailureText.of(e) + ")");
            return;
        }
        for (String key : properties.stringPropertyNames()) {
            String value = properties.getProperty(key).strip();
            Setting.ofKey(key)
                    .ifPresentOrElse(
                            setting ->
                                    values.merge(setting, value, (given, inFile) -> given.isEmpty() ? inFile : given),
                            () -> unknown(
                                    key + " in " + file, Misspelling.of(key).map(Setting::key)));
        }
    }

    private void unknown(String name, Optional<String> meant) {
        String hint = meant.map(known -> "did you mean " + known + "?")
                .orElse("a setting listed in docs/reference/settings.md");
        problems.add(name + ": unknown setting (expected: " + hint + ")");
    }
}
