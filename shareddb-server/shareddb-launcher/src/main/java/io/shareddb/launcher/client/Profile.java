package io.shareddb.launcher.client;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The connection options from a Java properties file: {@code url}, {@code ca}, and either {@code token} or {@code user}
 * and {@code password}. Immutable.
 *
 * @param values the options by key; never logged
 */
public record Profile(Map<String, String> values) {
    private static final Set<String> KEYS = new TreeSet<>(Set.of("url", "ca", "token", "user", "password"));

    /** The empty profile. */
    public static final Profile NONE = new Profile(Map.of());

    public Profile {
        values = Map.copyOf(values);
    }

    /**
     * Reads a profile from {@code file}.
     *
     * @throws IllegalArgumentException if the file has an unknown key, or contains credentials and is readable by other
     *     users
     */
    public static Profile read(Path file) throws IOException {
        Properties properties = new Properties();
        try (Reader text = Files.newBufferedReader(file)) {
            properties.load(text);
        }
        Map<String, String> values = new TreeMap<>();
        for (String key : properties.stringPropertyNames()) {
            if (!KEYS.contains(key)) {
                throw new IllegalArgumentException(file + ": " + key + " (expected: one of " + KEYS + ")");
            }
            values.put(key, properties.getProperty(key).strip());
        }
        if ((values.containsKey("token") || values.containsKey("password")) && isReadableByOthers(file)) {
            throw new IllegalArgumentException(
                    file + " contains credentials, but other users can read it. Run chmod 600 on the file.");
        }
        return new Profile(values);
    }

    private static boolean isReadableByOthers(Path file) throws IOException {
        if (!Files.getFileStore(file).supportsFileAttributeView("posix")) {
            return false;
        }
        Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
        return permissions.contains(PosixFilePermission.GROUP_READ)
                || permissions.contains(PosixFilePermission.OTHERS_READ);
    }

    /** Returns the value of {@code key}, or empty if the key is absent or its value is empty. */
    public Optional<String> value(String key) {
        return Optional.ofNullable(values.get(key)).filter(text -> !text.isEmpty());
    }

    @Override
    public String toString() {
        return values.keySet().toString();
    }
}
