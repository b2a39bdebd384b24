package io.shareddb.engine.mysql.managed;

import io.shareddb.engine.managed.ServerOption;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Selects the administrator's options that define the data. A scratch engine gets no other option, because that could
 * name a file or a port of the live engine, size its memory, or restrict its clients. Immutable.
 */
public final class DataOptions {
    private static final String NAME_CASE = "lower-case-table-names";
    private static final String DATA_FILES = "innodb-data-file-path";
    private static final String KEY_FILE = "file-key-management-filename";
    private static final String KEY_ALGORITHM = "file-key-management-encryption-algorithm";
    private static final String EARLY_PLUGINS = "early-plugin-load";

    /** The options that are fixed when a data directory is created, with their defaults. */
    private static final Map<String, String> FIXED = Map.ofEntries(
            Map.entry(NAME_CASE, "0"),
            Map.entry(DATA_FILES, "ibdata1"),
            Map.entry("innodb-page-size", "16384"),
            Map.entry("aria-block-size", "8192"));

    /** Patterns of the other options that a scratch engine inherits. */
    private static final Predicate<String> INHERITED = anyOf(
            // Plugins, storage engines and keys
            "plugin-dir plugin-maturity federated archive blackhole mysql-native-password",
            "[a-z]+-key-management.* keyring-.* (innodb-|aria-)?encrypt.* innodb-(re|un)do-log-encrypt",
            "innodb-default-encryption-key-id default-table-encryption",
            // The formats of files, tables and indexes
            "innodb-(undo-tablespaces|checksum-algorithm|file-per-table|default-row-format|read-only-compressed)",
            "(innodb|column)-compression-.* default-storage-engine mysql56-temporal-format character-sets-dir",
            "(innodb-)?ft-(min-.*|max-.*|.*stopword.*) ngram-token-size mecab-rc-file",
            // The definitions and values that the engine accepts
            "innodb-strict-mode restrict-fk-on-non-standard-key max-allowed-packet max-heap-table-size thread-stack",
            "myisam-(block|data-pointer)-size",
            // The results of generated columns and of replayed schema changes
            "div-precision-increment default-week-format default-regex-flags block-encryption-mode lc-time-names",
            "old-mode old-passwords character-set-collations",
            // The kinds of I/O that the machine supports
            "innodb-(use-native-aio|linux-aio|flush-method|(log|data)-file-buffering)");

    /** The plugins that would refuse a scratch engine's passwords, or open a port without being configured. */
    private static final Predicate<String> EXCLUDED_PLUGINS =
            anyOf(".*password_(reuse_)?check validate_password libmemcached");

    /** The plugins for keys, compression, storage engines, types and full-text parsers. */
    private static final Predicate<String> REQUIRED_PLUGINS =
            anyOf(".*_key_management keyring_(?!udf).* provider_.* ha_.* type_.* libpluginmecab");

    private final List<ServerOption> options;

    /** Takes the result of {@link UserOptions#parse}. */
    public DataOptions(List<String> arguments) {
        this.options = arguments.stream().map(ServerOption::of).toList();
    }

    private static Predicate<String> anyOf(String... patterns) {
        return Pattern.compile(String.join(" ", patterns).replace(' ', '|')).asMatchPredicate();
    }

    /** Returns the options with which a data directory must be created. */
    List<String> fixed() {
        return options.stream()
                .filter(option -> fixedName(option).isPresent())
                .map(ServerOption::argument)
                .toList();
    }

    /** MariaDB accepts any unambiguous prefix of an option. */
    private static Optional<String> fixedName(ServerOption option) {
        return FIXED.keySet().stream()
                .filter(name -> name.startsWith(UserOptions.baseName(option.normalName())))
                .findAny();
    }

    /** Returns the options for an engine beside the live one, and creates its own keyring in {@code directory}. */
    public List<String> forScratchEngine(EngineBinaries binaries, Path directory) throws IOException {
        List<String> inherited = new ArrayList<>(fixed());
        Optional<Path> pluginDirectory = Optional.empty();
        for (ServerOption option : options) {
            String name = UserOptions.baseName(option.normalName());
            List<String> plugins = plugins(option)
                    .filter(plugin -> !EXCLUDED_PLUGINS.test(library(plugin)))
                    .toList();
            if (!plugins.isEmpty()) {
                inherited.add("--" + loadOption(option) + "=" + String.join(";", plugins));
            } else if (INHERITED.test(name)) {
                inherited.add(option.argument());
            }
            if (name.equals("plugin-dir")) {
                pluginDirectory = option.value().map(binaries.base()::resolve);
            }
        }
        if (binaries.product() == EngineBinaries.Product.MYSQL) {
            List<String> libraries = options.stream()
                    .flatMap(DataOptions::plugins)
                    .map(DataOptions::library)
                    .toList();
            inherited.addAll(ScratchKeyring.create(binaries, pluginDirectory, libraries, directory));
        }
        return inherited;
    }

    /** Implements {@link io.shareddb.engine.spi.EngineProvider#requiredOptions}. */
    public List<String> required() {
        List<String> required = new ArrayList<>();
        Map<String, String> values = new TreeMap<>(); // The last value of an option counts.
        for (ServerOption option : options) {
            String name = UserOptions.baseName(option.normalName());
            fixedName(option).ifPresent(fixed -> values.put(fixed, normalValue(fixed, option)));
            if (name.equals(KEY_FILE)) {
                required.add("--" + KEY_FILE);
            } else if (name.equals(KEY_ALGORITHM)) {
                values.put(name, option.value().orElse("").toLowerCase(Locale.ROOT));
            }
            plugins(option)
                    .map(DataOptions::library)
                    .filter(REQUIRED_PLUGINS)
                    .forEach(library -> required.add("--" + loadOption(option) + "=" + library + ".so"));
        }
        values.remove(KEY_ALGORITHM, "aes_cbc");
        FIXED.forEach(values::remove);
        values.forEach((name, value) -> required.add("--" + name + "=" + value));
        return required.stream().distinct().sorted().toList();
    }

    private static String normalValue(String name, ServerOption option) {
        String value = option.value().orElse("1");
        if (name.equals(DATA_FILES)) { // The sizes of the last file may change at any start.
            return value.replaceFirst(":[^;]*$", "");
        }
        return value.matches("\\d{1,6}[kK]")
                ? String.valueOf(Integer.parseInt(value.substring(0, value.length() - 1)) * 1024)
                : value;
    }

    /** Returns the entries of an option that loads plugins, each in the form {@code [name=]library}. */
    private static Stream<String> plugins(ServerOption option) {
        return UserOptions.baseName(option.normalName()).matches("plugin-load(-add)?|" + EARLY_PLUGINS)
                ? Stream.of(option.value().orElse("").split("[;:]", -1)).filter(plugin -> !plugin.isBlank())
                : Stream.empty();
    }

    private static String loadOption(ServerOption option) {
        return option.normalName().endsWith(EARLY_PLUGINS) ? EARLY_PLUGINS : "plugin-load-add";
    }

    private static String library(String plugin) {
        return plugin.strip().replaceAll("^.*=|\\.so$", "");
    }
}
