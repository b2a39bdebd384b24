package io.shareddb.engine.postgresql.process;

import io.shareddb.engine.managed.ServerOption;
import io.shareddb.engine.spi.EngineConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings of a server's command line. A managed server ignores {@code postgresql.conf} in its data directory,
 * because that directory is copied between nodes. Immutable.
 *
 * @param values the settings by name
 */
public record ServerSettings(Map<String, String> values) {
    public static final String PRELOAD = "shared_preload_libraries";

    /** The settings on which the operator's access, replication or durability depends. */
    private static final Pattern RESERVED = Pattern.compile("port|listen-addresses|unix-socket-.*|data-directory|ssl.*"
            + "|(config|hba|ident|external-pid)-file|shared-buffers|fsync|full-page-writes|synchronous-.*"
            + "|wal-log-hints|wal-(sender|receiver|retrieve)-.*|primary-.*|hot-standby.*"
            + "|recovery-(?!prefetch|init).*|restore-command|archive-.*|restart-after-crash|max-wal-senders"
            + "|max-replication-slots|superuser-reserved-connections|password-encryption");

    /** The settings that direct a server's output or size its memory, for which a scratch server uses the defaults. */
    private static final Pattern NOT_INHERITED = Pattern.compile("logging_collector|log_(destination|directory)"
            + "|pgaudit\\.log_directory|(maintenance|autovacuum|logical_decoding)_work_mem|min_dynamic_shared_memory"
            + "|(?!shared_).*_buffers");

    /** The preloaded libraries that only observe or tune a server, so that no data depends on them. */
    private static final Pattern OPTIONAL_LIBRARIES = Pattern.compile("|auto_explain|auth_delay|passwordcheck|pgaudit"
            + "|pg_(stat_\\w*|prewarm|qualstats|wait_sampling|hint_plan)");

    private static final String WORKERS = "max_worker_processes";

    private static final Map<String, String> DEFAULTS = Map.ofEntries(
            Map.entry("max_connections", "300"),
            Map.entry("superuser_reserved_connections", "12"),
            Map.entry(AllowedExtensions.SETTING, AllowedExtensions.STATISTICS),
            Map.entry("timezone", "UTC"),
            Map.entry("log_timezone", "UTC"),
            Map.entry("default_text_search_config", "pg_catalog.english"),
            Map.entry("log_checkpoints", "off"),
            Map.entry("log_min_error_statement", "panic"), // A statement may contain a password.
            Map.entry("max_standby_streaming_delay", "2s"), // One long read must not delay all other readers.
            Map.entry("max_standby_archive_delay", "2s"),
            Map.entry("wal_keep_size", "64MB"),
            Map.entry("wal_level", "logical"),
            Map.entry("max_wal_senders", "32"),
            Map.entry("max_replication_slots", "32"),
            Map.entry("max_slot_wal_keep_size", "8GB"),
            Map.entry("wal_log_hints", "on"), // A rewind needs this if the data has no checksums.
            Map.entry("fsync", "on"),
            Map.entry("full_page_writes", "on"),
            Map.entry("synchronous_commit", "on"),
            Map.entry("wal_sender_timeout", "0"),
            Map.entry("restart_after_crash", "off"), // A restart as a primary would expose unacknowledged commits.
            Map.entry("listen_addresses", ""),
            Map.entry("port", "5432"),
            Map.entry("config_file", "/dev/null"),
            Map.entry("ident_file", "/dev/null"));

    public ServerSettings {
        values = Map.copyOf(values);
    }

    /**
     * Splits {@code ENGINE_OPTIONS} into options of the form {@code --name=value}.
     *
     * @throws IllegalArgumentException for a malformed or reserved option; the message says what was expected
     */
    public static List<String> parseOptions(String text) {
        List<ServerOption> options = ServerOption.parse(text, RESERVED.asMatchPredicate());
        if (options.stream().anyMatch(option -> option.value().isEmpty())) {
            throw new IllegalArgumentException("a value for each option, as in --work_mem=16MB");
        }
        if (options.stream()
                .anyMatch(option ->
                        isWalLevel(option.argument()) && !option.argument().endsWith("=logical"))) {
            throw new IllegalArgumentException("no --wal_level other than logical");
        }
        return options.stream().map(ServerOption::argument).toList();
    }

    /** Returns whether an option of the form {@code --name=value} sets {@code wal_level}. */
    public static boolean isWalLevel(String option) {
        return option.matches("(?i)--wal[-_]level=.*");
    }

    /** Returns the configured settings for a server without a TCP port. */
    public static ServerSettings of(EngineConfig config) {
        Map<String, String> values = new HashMap<>(DEFAULTS);
        values.put("shared_buffers", config.memoryMegabytes() + "MB");
        values.putAll(byName(config.options()));
        if (values.getOrDefault(PRELOAD, "").contains("pg_partman_bgw")) {
            // The worker runs code that the extension's creator controls, by default as the administrator.
            values.putIfAbsent("pg_partman_bgw.role", "partman");
        }
        return new ServerSettings(values);
    }

    private static Map<String, String> byName(List<String> options) {
        Map<String, String> values = new HashMap<>();
        options.stream()
                .map(ServerOption::of)
                .forEach(option -> values.put(
                        option.normalName().replace('-', '_'), option.value().orElse("")));
        return values;
    }

    /**
     * Implements {@link io.shareddb.engine.spi.EngineProvider#requiredOptions}, with one entry for each library. The
     * limits that recovery needs are in the backup's control file and in the WAL.
     */
    public static List<String> requiredOptions(List<String> options) {
        return libraries(byName(options).getOrDefault(PRELOAD, "")).stream()
                .map(ServerSettings::libraryName)
                .filter(library -> !isOptionalLibrary(library))
                .map(library -> "--" + PRELOAD + "=" + library)
                .sorted()
                .toList();
    }

    /** Returns the names of the settings in {@code options}, in lower case. */
    public static Set<String> names(List<String> options) {
        return byName(options).keySet();
    }

    /** Returns whether the operator alone assigns the setting with a name in lower case. */
    public static boolean isReserved(String name) {
        return RESERVED.matcher(name.replace('_', '-')).matches();
    }

    /** Splits a value of {@value #PRELOAD}. */
    public static List<String> libraries(String value) {
        return Stream.of(value.split(",", -1))
                .map(library -> library.replace("\"", "").strip())
                .filter(library -> !library.isEmpty())
                .toList();
    }

    /** Removes the directory and the suffix from a library's path. */
    public static String libraryName(String library) {
        return library.replaceAll("^.*/|\\.so$", "");
    }

    /** Returns whether {@code library} is the plain name of a library on which no data depends. */
    public static boolean isOptionalLibrary(String library) {
        return OPTIONAL_LIBRARIES.matcher(library).matches();
    }

    /** Returns a copy that preloads {@code optional} instead of its own optional libraries. The statistics stay. */
    public ServerSettings withOptionalLibraries(String optional) {
        Stream<String> kept = libraries(values.getOrDefault(PRELOAD, "")).stream()
                .filter(library ->
                        library.equals(AllowedExtensions.STATISTICS) || !isOptionalLibrary(libraryName(library)));
        return with(
                PRELOAD,
                Stream.concat(kept, libraries(optional).stream()).distinct().collect(Collectors.joining(",")));
    }

    public ServerSettings with(String name, String value) {
        Map<String, String> changed = new HashMap<>(values);
        changed.put(name, value);
        return new ServerSettings(changed);
    }

    /** Returns a copy that listens on 127.0.0.1. */
    public ServerSettings withPort(int port) {
        return with("listen_addresses", "127.0.0.1").with("port", String.valueOf(port));
    }

    /** Returns a copy for a temporary server, which must not consume the changes that a publisher sends only once. */
    public ServerSettings withoutSubscriptions() {
        return with("max_logical_replication_workers", "0");
    }

    /**
     * Returns a copy for a server beside the live one. That server loads the same libraries, but starts none of their
     * background workers. A scheduler such as pg_cron would change the earlier state, or connect to the live server.
     */
    public ServerSettings forScratchServer() {
        Map<String, String> inherited = new HashMap<>(values);
        inherited.keySet().removeIf(NOT_INHERITED.asMatchPredicate());
        return new ServerSettings(inherited)
                .withoutSubscriptions()
                .with(WORKERS, "0")
                .with("huge_pages", "off") // The machine has reserved them for the live server.
                .with("fsync", "off")
                .with("hot_standby", "off")
                .with("wal_keep_size", "0")
                .with("restore_command", "false"); // All WAL is in place before the start.
    }

    /** Raises each limit to that of the last primary, because a hot standby does not start with a lower one. */
    public ServerSettings atLeast(Map<String, Integer> limits) {
        Map<String, String> raised = new HashMap<>(values);
        limits.forEach((name, limit) -> {
            if (name.equals(WORKERS) && "off".equals(values.get("hot_standby"))) {
                return; // Recovery itself needs no workers.
            }
            String own = values.getOrDefault(name, "0");
            if (own.matches("\\d{1,9}") && Integer.parseInt(own) < limit) {
                raised.put(name, limit.toString());
            }
        });
        return new ServerSettings(raised);
    }

    public int port() {
        return number("port");
    }

    /** Returns the number of connections that are not reserved for the operator. */
    public int sessionLimit() {
        return number("max_connections") - number("superuser_reserved_connections");
    }

    private int number(String name) {
        return Integer.parseInt(Objects.requireNonNull(values.get(name)));
    }

    List<String> arguments() {
        return values.entrySet().stream()
                .map(value -> "--" + value.getKey() + "=" + value.getValue())
                .sorted()
                .toList();
    }
}
