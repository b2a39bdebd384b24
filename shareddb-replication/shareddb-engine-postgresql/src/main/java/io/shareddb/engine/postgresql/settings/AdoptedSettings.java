package io.shareddb.engine.postgresql.settings;

import io.shareddb.engine.managed.EngineFiles;
import io.shareddb.engine.postgresql.process.DataSetup;
import io.shareddb.engine.postgresql.process.ServerSettings;
import io.shareddb.log.io.DurableFiles;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The values from the configuration files of an adopted server. The node keeps them in a file, and starts its engine
 * with them, until the cluster has stored them. Thread-safe. Methods block.
 */
public final class AdoptedSettings {
    private static final Logger log = LoggerFactory.getLogger(AdoptedSettings.class);

    private final Path file;
    private final Set<String> options;

    /**
     * Creates an instance for the node's {@code directory}.
     *
     * @param options the settings in {@code ENGINE_OPTIONS}, which take precedence, in lower case
     */
    public AdoptedSettings(Path directory, Set<String> options) {
        this.file = directory.resolve("engine.adopted");
        this.options = Set.copyOf(options);
    }

    /** Reads the files in the data directory, and logs the names of the settings that the cluster leaves out. */
    public void record(NodeConfiguration configuration) throws IOException {
        Path data = configuration.home().data();
        ConfigurationReader reader = new ConfigurationReader();
        reader.read(data.resolve("postgresql.conf"));
        if (Files.exists(data.resolve(DataSetup.ADOPTED_AUTO_CONF))) {
            reader.read(data.resolve(DataSetup.ADOPTED_AUTO_CONF));
        }
        reader.problems()
                .forEach(problem -> log.warn(
                        "the adoption may omit settings, because {}; use shareddb engine-setting set", problem));
        Properties kept = new Properties();
        Map<String, Integer> limits = configuration.limits();
        reader.values().forEach((name, value) -> {
            String reason = reasonToOmit(configuration, name);
            try {
                if (reason.isEmpty()) {
                    keep(configuration, name, value, limits, kept);
                } else {
                    log.info("the adoption leaves out {}: {}", name, reason);
                }
            } catch (IllegalArgumentException e) {
                log.warn("the adoption leaves out {}: expected {}", name, e.getMessage());
            }
        });
        StringWriter text = new StringWriter();
        kept.store(text, "The settings of the adopted server, until the cluster has stored them");
        DurableFiles.write(file, text.toString());
    }

    private String reasonToOmit(NodeConfiguration configuration, String name) {
        if (options.contains(name)) {
            return "ENGINE_OPTIONS sets it";
        }
        return name.equals(SettingPolicy.SHARED_BUFFERS) ? "ENGINE_MEMORY sets it" : configuration.refusal(name);
    }

    private static void keep(
            NodeConfiguration configuration, String name, String value, Map<String, Integer> limits, Properties kept) {
        SettingParser parser = configuration.parser();
        String checked = configuration.check(name, name.equals(ServerSettings.PRELOAD) ? optionalOf(value) : value);
        if (name.contains(".")) {
            kept.put(name, checked);
            return;
        }
        String own = configuration.base().values().get(name);
        String byDefault = own == null ? parser.builtIn(name) : parser.parse(name, own);
        String parsed = parser.parse(name, checked);
        if (limits.containsKey(name) && Integer.parseInt(parsed) < Integer.parseInt(byDefault)) {
            log.info("the adoption leaves out {}: the cluster's default, {}, is higher", name, byDefault);
        } else if (!parsed.equals(byDefault)) {
            kept.put(parser.definition(name).orElseThrow().name(), checked);
        }
    }

    private static String optionalOf(String libraries) {
        Map<Boolean, List<String>> byOptional = ServerSettings.libraries(libraries).stream()
                .map(ServerSettings::libraryName)
                .collect(Collectors.partitioningBy(ServerSettings::isOptionalLibrary));
        byOptional
                .getOrDefault(false, List.of())
                .forEach(library -> log.warn(
                        "the adoption leaves out the library {}: add it to --{} in ENGINE_OPTIONS on all nodes",
                        library,
                        ServerSettings.PRELOAD));
        return String.join(",", byOptional.getOrDefault(true, List.of()));
    }

    /** Returns the recorded values. A later option overrides one, in case the engine does not start with it. */
    public Map<String, String> values() {
        return EngineFiles.call("cannot read " + file, () -> {
            Properties properties = new Properties();
            try (Reader reader = Files.newBufferedReader(file)) {
                properties.load(reader);
            } catch (NoSuchFileException _) {
                return Map.of();
            }
            Map<String, String> values = new TreeMap<>();
            properties.stringPropertyNames().stream()
                    .filter(name -> !options.contains(name.toLowerCase(Locale.ROOT)))
                    .forEach(name -> values.put(name, properties.getProperty(name)));
            return values;
        });
    }

    public void discard() {
        EngineFiles.run("cannot delete " + file, () -> Files.deleteIfExists(file));
    }
}
