package io.shareddb.engine.mysql.variables;

import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.variables.VariableCatalog.Origin;
import io.shareddb.log.io.DurableFiles;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the values to which the variables of an engine return when the cluster resets them. */
@FunctionalInterface
public interface Baseline {

    /**
     * Returns the values. A variable without one returns to its compiled default.
     *
     * @param current the changeable variables, before this operator has set one
     */
    Map<String, String> read(AdminSession session, Map<String, String> current);

    /** Returns the baseline of an engine that has just started, whose buffer pool may have the cluster's size. */
    static Baseline ofManagedEngine(long bufferPoolBytes) {
        return (_, current) -> {
            Map<String, String> values = new HashMap<>(current);
            values.put(VariableRules.BUFFER_POOL, String.valueOf(bufferPoolBytes));
            return values;
        };
    }

    /**
     * The baseline of an external engine. Such an engine outlives its operator, and forgets the value of an option when
     * a statement replaces it. The node therefore keeps those values in {@code file}.
     */
    record Saved(Path file) implements Baseline {
        private static final Logger log = LoggerFactory.getLogger(Saved.class);

        @Override
        public Map<String, String> read(AdminSession session, Map<String, String> current) {
            Properties saved = load();
            Map<String, Origin> origins = VariableCatalog.origins(session);
            Map<String, String> values = new HashMap<>();
            current.forEach((name, value) -> {
                String original = origins.get(name) == Origin.STATEMENT ? saved.getProperty(name) : value;
                if (original != null) {
                    values.put(name, original);
                }
            });
            if (!values.equals(saved)) {
                save(values);
            }
            return values;
        }

        private Properties load() {
            Properties saved = new Properties();
            try (Reader reader = Files.newBufferedReader(file)) {
                saved.load(reader);
            } catch (NoSuchFileException _) {
                log.debug("the engine's own values are not yet saved in {}", file);
            } catch (IOException e) {
                log.warn("cannot read the engine's own values from {}: {}", file, e.toString());
            }
            return saved;
        }

        private void save(Map<String, String> values) {
            Properties properties = new Properties();
            properties.putAll(values);
            try {
                StringWriter text = new StringWriter();
                properties.store(text, "The engine's variables without the cluster's settings");
                DurableFiles.write(file, text.toString());
            } catch (IOException e) {
                log.warn("cannot write the engine's own values to {}: {}", file, e.toString());
            }
        }
    }
}
