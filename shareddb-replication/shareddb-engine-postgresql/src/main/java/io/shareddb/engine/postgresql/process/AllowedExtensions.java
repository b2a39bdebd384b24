package io.shareddb.engine.postgresql.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.shareddb.log.io.FailureText;
import io.shareddb.log.io.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The programs and settings with which a server treats the extensions in {@value #SETTING} as trusted. Immutable.
 *
 * <p>The server uses a mirror of its installation, which consists of symbolic links and changed files. Before
 * version 18, a server finds these files only relative to its own program, so it runs from a copy in the mirror.
 */
public record AllowedExtensions(Programs programs, ServerSettings settings) {
    static final String SETTING = "shareddb.extensions";
    static final String STATISTICS = "pg_stat_statements";

    private static final Logger log = LoggerFactory.getLogger(AllowedExtensions.class);
    private static final String CONTROL_PATH = "extension_control_path";
    private static final Pattern SHARE_PATH = Pattern.compile("(?m)^share_path=(.+)$");

    /** Creates the mirror in {@code cache} unless it is current. After a failure, the server runs without a mirror. */
    public static AllowedExtensions prepare(Programs programs, ServerSettings settings, Path cache) {
        List<String> names =
                List.of(settings.values().getOrDefault(SETTING, "").strip().split("\\s*,\\s*", -1));
        try {
            Matcher share = SHARE_PATH.matcher(programs.run("initdb", List.of("--show", "--pgdata=/"), ""));
            if (!share.find()) {
                throw new IOException("initdb does not report its share_path");
            }
            Path extensions = Path.of(share.group(1), "extension");
            List<Path> controls = names.stream()
                    .map(name -> extensions.resolve(name + ".control"))
                    .filter(Files::exists)
                    .toList();
            if (controls.contains(extensions.resolve(STATISTICS + ".control"))) {
                String others = settings.values().getOrDefault("shared_preload_libraries", "");
                settings =
                        settings.with("shared_preload_libraries", STATISTICS + (others.isBlank() ? "" : "," + others));
            }
            if (controls.isEmpty()) {
                return new AllowedExtensions(programs, settings);
            }
            Path root = commonParent(programs.directory(), extensions);
            Path server = programs.directory().resolve("postgres");
            Path mirror = mirror(root, server, extensions, controls, cache);
            Path copy = mirror.resolve(root.relativize(server));
            if (programs.version().major() >= 18) {
                String others = settings.values().getOrDefault(CONTROL_PATH, "");
                Path first = mirror.resolve(root.relativize(extensions)).resolveSibling("");
                settings = settings.with(CONTROL_PATH, first + (others.isBlank() ? "" : ":" + others));
            } else if (Files.isExecutable(copy)) {
                programs = new Programs(copy.resolveSibling(""), programs.version());
            } else {
                throw new IOException("the file system of " + mirror + " does not allow programs");
            }
        } catch (IOException e) {
            log.warn("only a superuser can create the extensions {}; check ENGINE_CACHE: {}", names, FailureText.of(e));
        }
        return new AllowedExtensions(programs, settings);
    }

    /** Returns a mirror of {@code root}. Another installation or other additions lead to a new mirror. */
    private static Path mirror(Path root, Path server, Path extensions, List<Path> controls, Path cache)
            throws IOException {
        Map<Path, String> additions = additions(extensions, controls);
        List<Object> identity =
                List.of(server, Files.getLastModifiedTime(server), Files.getLastModifiedTime(extensions), additions);
        Path mirror = cache.toAbsolutePath()
                .resolve("postgresql-mirror-"
                        + UUID.nameUUIDFromBytes(identity.toString().getBytes(UTF_8)));
        Folders.buildOnce(mirror, target -> {
            Files.copy(server, unlink(root, server, target), StandardCopyOption.COPY_ATTRIBUTES);
            for (Map.Entry<Path, String> addition : additions.entrySet()) {
                append(addition.getKey(), unlink(root, addition.getKey(), target), addition.getValue());
            }
        });
        return mirror;
    }

    /** Returns the text to append to each control file and script, in a stable order. */
    private static Map<Path, String> additions(Path extensions, List<Path> controls) throws IOException {
        Map<Path, String> additions = new TreeMap<>();
        List<Path> files = list(extensions);
        for (Path control : controls) {
            additions.put(control, "trusted = true");
            String name = control.getFileName().toString().replaceFirst("\\.control$", "");
            ExtensionScripts.additions(name, Files.readString(control, ISO_8859_1), files)
                    .forEach((script, sql) -> additions.put(script, ";\n" + sql)); // A script may lack its last ";".
        }
        return additions;
    }

    private static Path commonParent(Path first, Path second) {
        return second.startsWith(first) ? first : commonParent(first.resolveSibling(""), second);
    }

    /** Turns the mirror's links above {@code file} into directories of links, and returns the file's vacant place. */
    private static Path unlink(Path root, Path file, Path mirror) throws IOException {
        Path original = root;
        Path copy = mirror;
        for (Path name : root.relativize(file)) {
            if (Files.isSymbolicLink(copy) || list(copy).isEmpty()) {
                Files.delete(copy);
                Files.createDirectory(copy);
                for (Path entry : list(original)) {
                    Files.createSymbolicLink(copy.resolve(entry.getFileName()), entry);
                }
            }
            original = original.resolve(name);
            copy = copy.resolve(name);
        }
        Files.delete(copy);
        return copy;
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }

    private static void append(Path original, Path copy, String line) throws IOException {
        Files.writeString(copy, Files.readString(original, ISO_8859_1) + "\n" + line + "\n", ISO_8859_1);
    }
}
