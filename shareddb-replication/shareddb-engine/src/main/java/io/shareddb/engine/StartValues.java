package io.shareddb.engine;

import io.shareddb.log.io.DurableFiles;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster's values with which a managed engine starts. If the engine does not start with new values, it gets those
 * of its last successful start, so that a bad value costs no node. Thread-safe; one start at a time.
 */
public final class StartValues {

    private static final Logger log = LoggerFactory.getLogger(StartValues.class);

    /** One attempt to start the engine. It leaves no process behind if it fails. */
    @FunctionalInterface
    public interface Start<T> {
        T with(Map<String, String> values) throws InterruptedException;
    }

    /**
     * A start that succeeded only with the earlier values.
     *
     * @param values the values with which the engine did not start
     * @param names the settings in which those differ from the earlier ones
     */
    public record Failure(Map<String, String> values, Set<String> names, String cause) {

        /** Returns a description for the status. */
        public String describe() {
            return "the engine did not start after the change of " + String.join(", ", names)
                    + ", and was started with the last working values: " + summary();
        }

        /** Returns the first and the last line of the cause, which may quote the engine's log. */
        private String summary() {
            List<String> lines = cause.lines().filter(line -> !line.isBlank()).toList();
            return lines.size() < 2 ? cause.strip() : lines.getFirst() + " " + lines.getLast();
        }
    }

    private final Path file;
    private volatile Map<String, String> wanted = Map.of();
    private volatile Map<String, String> started = Map.of();
    private volatile Optional<Failure> failure = Optional.empty();

    /** Creates an instance that keeps the last working values in the node's data {@code directory}. */
    public StartValues(Path directory) {
        this.file = directory.resolve("engine.values");
    }

    /** Sets the values for the next start. */
    public void set(Map<String, String> values) {
        wanted = Map.copyOf(values);
    }

    /** Returns the values for the next start. */
    public Map<String, String> wanted() {
        return wanted;
    }

    /** Returns the values of the last successful start. */
    public Map<String, String> started() {
        return started;
    }

    /** Returns the failure of the last start, until one of the values that may have caused it changes. */
    public Optional<Failure> failure() {
        return failure.filter(last -> Collections.disjoint(differences(last.values(), wanted), last.names()));
    }

    /** Starts the engine with the wanted values, or else with the last working ones. */
    public <T> T start(Start<T> start) throws InterruptedException {
        Map<String, String> values = wanted;
        Map<String, String> working = readWorking();
        T result;
        try {
            result = start.with(values);
        } catch (EngineException e) {
            if (values.equals(working)) {
                throw e;
            }
            result = start.with(working); // If this fails too, the values are not the cause.
            Failure failed = new Failure(values, differences(values, working), String.valueOf(e.getMessage()));
            log.warn(
                    "the engine did not start with the new value of {}: {}",
                    String.join(", ", failed.names()),
                    failed.cause());
            started = working;
            failure = Optional.of(failed);
            return result;
        }
        started = values;
        failure = Optional.empty();
        if (!values.equals(working)) {
            writeWorking(values);
        }
        return result;
    }

    /** Returns the names whose values differ, including those that only one side has. */
    public static Set<String> differences(Map<String, String> first, Map<String, String> second) {
        Set<String> names = new TreeSet<>(first.keySet());
        names.addAll(second.keySet());
        names.removeIf(name -> Objects.equals(first.get(name), second.get(name)));
        return names;
    }

    private Map<String, String> readWorking() {
        Properties properties = new Properties();
        try (Reader reader = Files.newBufferedReader(file)) {
            properties.load(reader);
        } catch (NoSuchFileException _) {
            return Map.of();
        } catch (IOException e) {
            log.warn("cannot read the engine's last working values from {}: {}", file, e.toString());
            return Map.of();
        }
        Map<String, String> values = new HashMap<>();
        properties.stringPropertyNames().forEach(name -> values.put(name, properties.getProperty(name)));
        return Map.copyOf(values);
    }

    private void writeWorking(Map<String, String> values) {
        Properties properties = new Properties();
        properties.putAll(values);
        try {
            StringWriter text = new StringWriter();
            properties.store(text, "The cluster's settings at the last successful start of the engine");
            DurableFiles.write(file, text.toString());
        } catch (IOException e) { // The engine runs, and a later fallback uses older values that worked too.
            log.warn("cannot write the engine's last working values to {}: {}", file, e.toString());
        }
    }
}
