package io.shareddb.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/**
 * Reads and compares the files in a module's {@code src/test/golden}, which an earlier build has written. As a JUnit
 * extension, this class adds the rule for formats to each failure. Thread-safe.
 *
 * <p>No method changes a golden file. A failed comparison saves the actual output in {@code target/golden}, from where
 * a developer can copy it to pin a new format.
 */
public final class GoldenFiles implements TestExecutionExceptionHandler {
    private static final Path EXPECTED = Path.of("src/test/golden");
    private static final Path ACTUAL = Path.of("target/golden");

    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable failure) {
        throw new AssertionError(
                "A frozen format has changed, and a change of format needs a migration. Keep the golden file readable,"
                        + " and add a file for the new format; see docs/contributing/releases.md. " + failure,
                failure);
    }

    public static byte[] read(String name) throws IOException {
        return Files.readAllBytes(EXPECTED.resolve(name));
    }

    /** Reads one value from a file whose lines each have a label, a space, and bytes in hexadecimal. */
    public static byte[] readHex(String name, String label) {
        try (Stream<String> lines = Files.lines(EXPECTED.resolve(name))) {
            return lines.filter(line -> line.startsWith(label + " "))
                    .map(line -> HexFormat.of().parseHex(line.substring(label.length() + 1)))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException(name + " has no line for " + label));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Copies a golden directory into {@code parent}, because a reader may repair its files. Returns the copy. */
    public static Path copy(String name, Path parent) throws IOException {
        Path copy = parent.resolve(name);
        for (String file : list(EXPECTED.resolve(name))) {
            save(copy.resolve(file), read(name + "/" + file));
        }
        return copy;
    }

    /** Returns the sorted relative paths of all files below {@code directory}. */
    public static List<String> list(Path directory) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            return paths.filter(Files::isRegularFile)
                    .map(file -> directory.relativize(file).toString())
                    .sorted()
                    .toList();
        }
    }

    public static void assertBytes(String name, byte[] actual) throws IOException {
        if (!Files.exists(EXPECTED.resolve(name)) || !Arrays.equals(read(name), actual)) {
            save(ACTUAL.resolve(name), actual);
            Assertions.fail(ACTUAL.resolve(name) + " differs from " + EXPECTED.resolve(name));
        }
    }

    /** Compares {@code actual} with a file in the format of {@link #readHex}. */
    public static void assertHex(String name, Map<String, byte[]> actual) throws IOException {
        StringBuilder text = new StringBuilder();
        new TreeMap<>(actual)
                .forEach((label, bytes) ->
                        text.append(label + " " + HexFormat.of().formatHex(bytes) + "\n"));
        assertBytes(name, text.toString().getBytes(StandardCharsets.UTF_8));
    }

    /** Compares the names and the contents of all files in {@code actual} with a golden directory. */
    public static void assertDirectory(String name, Path actual) throws IOException {
        Assertions.assertAll(list(actual).stream()
                .map(file -> () -> assertBytes(name + "/" + file, Files.readAllBytes(actual.resolve(file)))));
        Assertions.assertEquals(list(EXPECTED.resolve(name)), list(actual));
    }

    private static void save(Path file, byte[] content) throws IOException {
        Files.createDirectories(file.getParent());
        Files.write(file, content);
    }
}
