package io.shareddb.engine.postgresql.settings;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.managed.EngineFiles;
import io.shareddb.engine.postgresql.process.Programs;
import io.shareddb.engine.postgresql.process.ServerHome;
import io.shareddb.engine.postgresql.process.ServerSettings;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.io.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Describes and parses settings with the program {@code postgres}, without a server. It works in the directory of the
 * sockets, which must exist. Thread-safe. Methods block, and throw {@link EngineException} if the program cannot run.
 */
final class SettingParser {
    private static final int MAX_CACHED_VALUES = 1_000;
    private static final Pattern REPORT = Pattern.compile("(?m)^.*?\\b(?:FATAL|DETAIL|HINT): +(.*)$");

    private final ServerHome home;
    private final Map<String, Definition> definitions = new HashMap<>(); // Guarded by this.
    private final Map<String, String> parsed = new ConcurrentHashMap<>(); // By the argument; only valid values.

    /** A setting that belongs into {@code postgresql.conf}, with its name in the engine's spelling. */
    record Definition(String name, boolean needsRestart) {}

    SettingParser(ServerHome home) {
        this.home = home;
    }

    /** Returns the setting with a name in lower case, unless it is a developer option or belongs to a module. */
    synchronized Optional<Definition> definition(String name) {
        if (definitions.isEmpty()) {
            for (String line : EngineFiles.call("cannot list the engine's settings", this::describe)) {
                String[] fields = line.split("\t", -1);
                if (fields.length > 2) {
                    definitions.put(
                            fields[0].toLowerCase(Locale.ROOT),
                            new Definition(fields[0], fields[1].equals("postmaster")));
                }
            }
        }
        return Optional.ofNullable(definitions.get(name));
    }

    private List<String> describe() throws IOException {
        Path output = Files.createTempFile(home.sockets(), "settings", "");
        try {
            home.programs().runInto(output, "postgres", List.of("--describe-config"));
            return Files.readAllLines(output, UTF_8);
        } finally {
            Files.delete(output);
        }
    }

    /**
     * Returns a value as the engine prints it, with a number in the setting's base unit.
     *
     * @throws IllegalArgumentException with the engine's reason for an invalid value
     */
    String parse(String name, String value) {
        String argument = "--" + name + "=" + value;
        String result = parsed.get(argument);
        if (result == null) {
            result = name.equals(ServerSettings.PRELOAD) ? load(value) : show(name, home.sockets(), argument);
            if (parsed.size() >= MAX_CACHED_VALUES) {
                parsed.clear();
            }
            parsed.put(argument, result);
        }
        return result;
    }

    /** Returns the value of a setting in a server without any configuration. */
    String builtIn(String name) {
        return show(name, home.sockets());
    }

    /** Makes the program load libraries. It does so to compute its memory, for which it locks a data directory. */
    private String load(String libraries) {
        return EngineFiles.call("cannot check the libraries " + libraries, () -> {
            Path data = Files.createTempDirectory(home.sockets(), "check");
            try {
                Files.createDirectory(data.resolve("global"));
                for (String file : List.of("PG_VERSION", "global/pg_control")) {
                    Files.copy(home.data().resolve(file), data.resolve(file));
                }
                Programs.claim(data);
                var _ = show("shared_memory_size", data, "--" + ServerSettings.PRELOAD + "=" + libraries);
                return libraries;
            } finally {
                Folders.delete(data);
            }
        });
    }

    private String show(String name, Path data, String... options) {
        List<String> arguments = new ArrayList<>(List.of("-C", name, "-D", data.toString(), "--config_file=/dev/null"));
        arguments.addAll(List.of(options));
        try {
            return home.programs().run("postgres", arguments, "").lines().reduce("", (_, last) -> last);
        } catch (IOException e) {
            String report = REPORT.matcher(String.valueOf(e.getMessage()))
                    .results()
                    .map(line -> line.group(1))
                    .collect(Collectors.joining(". "));
            if (report.isEmpty()) {
                throw new EngineException("cannot check " + name + ": " + FailureText.of(e), e);
            }
            throw invalid(report, e);
        }
    }

    /** Returns the exception for a value that the engine has rejected with {@code report}. */
    static IllegalArgumentException invalid(String report, Exception cause) {
        return new IllegalArgumentException("a value that PostgreSQL accepts. It reports: " + report, cause);
    }
}
