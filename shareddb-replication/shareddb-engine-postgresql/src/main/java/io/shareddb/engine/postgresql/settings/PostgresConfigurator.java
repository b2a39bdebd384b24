package io.shareddb.engine.postgresql.settings;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.managed.MemoryBudget;
import io.shareddb.engine.postgresql.process.ServerSettings;
import io.shareddb.engine.postgresql.server.Sql;
import io.shareddb.engine.postgresql.wal.ControlFile;
import io.shareddb.engine.settings.ClusterSettings;
import io.shareddb.engine.settings.EngineConfigurator;
import io.shareddb.engine.settings.EngineSetting;
import io.shareddb.engine.sql.Jdbc;
import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads, validates and applies the settings of a node's PostgreSQL server. Thread-safe. */
public final class PostgresConfigurator implements EngineConfigurator {
    /** The driver, the operator's options and its database override some values. Those are not the server's. */
    private static final String SETTINGS = """
            SELECT name, current_setting(name) AS value, short_desc, category, context, boot_val,
                source ~ '^(client|session|database|user|global)' AS overridden
            FROM pg_settings""";

    private static final String CACHE_MEGABYTES = "SELECT pg_size_bytes(current_setting('shared_buffers')) >> 20";

    private static final Pattern SECRET = Pattern.compile(".*(conninfo|_command|\\.).*");
    private static final String TEXT_SEARCH = "default_text_search_config";

    private final Supplier<Optional<? extends ConfiguredServer>> servers;
    private final AdoptedSettings adopted;
    private final MemoryBudget memory;
    private volatile Optional<ClusterSettings> cluster = Optional.empty();
    private volatile @Nullable Applied applied; // Written under this.

    /** The inputs and the result of the last {@link #apply}. */
    private record Applied(ConfigurationFile file, Values values, Map<String, Integer> limits, Outcome outcome) {}

    @FunctionalInterface
    private interface ServerCall<T> {
        T run(ConfiguredServer server) throws IOException, SQLException;
    }

    /**
     * Creates a configurator.
     *
     * @param servers supplies the current run of the server
     * @param memory learns the size of the server's cache
     */
    public PostgresConfigurator(
            Supplier<Optional<? extends ConfiguredServer>> servers, AdoptedSettings adopted, MemoryBudget memory) {
        this.memory = memory;
        this.servers = servers;
        this.adopted = adopted;
    }

    @Override
    public void attach(ClusterSettings settings) {
        cluster = Optional.of(settings);
    }

    ClusterSettings cluster() {
        return cluster.orElseThrow(() -> new EngineException("this engine does not belong to a cluster"));
    }

    @Override
    public List<EngineSetting> list() {
        return call(server -> {
            try (Connection operator = server.connection()) {
                return Jdbc.query(operator, row -> read(row, server.configurationFile()), SETTINGS).stream()
                        .filter(setting -> !isSecret(setting.name(), setting.refusal()))
                        .toList();
            }
        });
    }

    private static boolean isSecret(String name, String refusal) {
        return !refusal.isEmpty() && SECRET.matcher(name).matches();
    }

    @Override
    public Optional<EngineSetting> find(String name) {
        String key = name.toLowerCase(Locale.ROOT).replace('-', '_');
        if (!key.matches("[\\w.$]+")) {
            return Optional.empty();
        }
        boolean ofModule = SettingPolicy.libraryOf(key).isPresent();
        return call(server -> {
            ConfigurationFile file = server.configurationFile();
            try (Connection operator = ofModule ? server.connectUnpooled() : server.connection()) {
                ModuleSettings.load(operator, key);
                return Jdbc.query(operator, row -> read(row, file), SETTINGS + " WHERE lower(name) = ?", key).stream()
                        .findFirst()
                        .or(() -> key.contains(".") && !ofModule ? Optional.of(custom(key)) : Optional.empty());
            }
        });
    }

    /** Describes a setting that the server accepts without knowing it. A library may give it a meaning later. */
    private static EngineSetting custom(String name) {
        return new EngineSetting(name, "", "", EngineSetting.Effect.OTHER, false, SettingPolicy.refusal(name, false));
    }

    private static EngineSetting read(ResultSet row, ConfigurationFile file) throws SQLException {
        String name = row.getString("name");
        String key = name.toLowerCase(Locale.ROOT);
        String refusal = file.configuration().refusal(key);
        String value = row.getString("value");
        if (row.getBoolean("overridden")) {
            value = file.values().get(key);
            if (value == null) {
                value = row.getString("boot_val");
            } else if (SettingPolicy.affectsResults(key)) {
                value = file.configuration().parser().parse(key, value);
            }
        }
        return new EngineSetting(
                name,
                value == null || isSecret(name, refusal) ? "" : value,
                Objects.requireNonNullElse(row.getString("short_desc"), ""),
                SettingPolicy.effect(key, row.getString("category")),
                row.getString("context").equals("postmaster"),
                refusal);
    }

    @Override
    public String validate(EngineSetting setting, String value) {
        String name = setting.name().toLowerCase(Locale.ROOT);
        return call(server -> {
            NodeConfiguration configuration = server.configurationFile().configuration();
            String checked = configuration.check(name, value);
            if (ControlFile.LIMITS.contains(name) && !name.equals(SettingPolicy.MAX_CONNECTIONS)) {
                int limit = configuration.limits().getOrDefault(name, 0);
                if (Integer.parseInt(checked) < limit) {
                    throw new IllegalArgumentException(
                            "at least " + limit + ", because a standby cannot start with less than its primary had");
                }
            }
            // A text search configuration in another schema exists only in the clients' databases.
            if (name.contains(".") || (name.equals(TEXT_SEARCH) && value.matches("(?i)(pg_catalog\\.)?[^.]*"))) {
                try (Connection operator = server.connectUnpooled()) {
                    ModuleSettings.load(operator, name);
                    ModuleSettings.check(operator, name, checked);
                }
            }
            return checked;
        });
    }

    @Override
    public Optional<String> caution(EngineSetting setting) {
        return Optional.of(setting.name())
                .filter(name -> ControlFile.LIMITS.contains(name) && !name.equals(SettingPolicy.MAX_CONNECTIONS))
                .map(name -> name + " cannot be lowered or reset once a leader has started with the new value.");
    }

    @Override
    public synchronized Outcome apply(Values values) {
        return call(server -> {
            ConfigurationFile file = server.configurationFile();
            Map<String, Integer> limits = file.configuration().limits();
            Applied last = applied;
            if (last != null
                    && last.file().equals(file)
                    && last.values().equals(values)
                    && last.limits().equals(limits)) {
                return last.outcome();
            }
            adopted.discard(); // The cluster has stored them by now.
            NodeConfiguration.Resolution wanted = file.configuration().resolve(values.merged());
            try (Connection operator = server.connection()) {
                file.update(wanted.settings(), operator);
                List<String> pending = Sql.column(operator, "SELECT name FROM pg_settings WHERE pending_restart");
                memory.resizeLiveCache(
                        Long.parseLong(Sql.column(operator, CACHE_MEGABYTES).getFirst()));
                Outcome outcome = new Outcome(Set.copyOf(pending), wanted.refused());
                applied = new Applied(file, values, limits, outcome);
                return outcome;
            }
        });
    }

    @Override
    public Map<String, String> adoptedValues() {
        return adopted.values();
    }

    /** Returns {@code settings} with the values that make a scratch server give the cluster's results. */
    public ServerSettings withResultsOfCluster(ServerSettings settings) {
        Map<String, String> values = new HashMap<>(settings.values());
        Applied last = applied;
        cluster.map(ClusterSettings::values).orElse(Values.NONE).merged().forEach((name, value) -> {
            String key = name.toLowerCase(Locale.ROOT);
            if (SettingPolicy.affectsResults(key)
                    && (last == null || !last.outcome().refused().containsKey(name))) {
                values.put(key, value);
            }
        });
        return new ServerSettings(values);
    }

    private <T> T call(ServerCall<T> call) {
        try {
            return call.run(servers.get().orElseThrow(() -> new EngineException("the engine is not running")));
        } catch (IOException | SQLException e) {
            throw new EngineException("cannot access the engine's settings: " + FailureText.of(e), e);
        }
    }
}
