package io.shareddb.server.fuzz;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** The entry points that Jazzer calls by reflection. */
public final class Fuzzer {
    /** Jazzer's hooks allocate at each comparison of strings, about 30 times as much as the lexer itself. */
    private static final long HOOK_BYTES_PER_INPUT_BYTE = 64 << 10;

    private static FuzzTarget target = FuzzTarget.CODEC;

    private Fuzzer() {}

    /** Selects the target named by the only argument. */
    public static void fuzzerInitialize(String[] arguments) {
        target = FuzzTarget.valueOf(arguments[0].toUpperCase(Locale.ROOT));
    }

    /** Checks one input. */
    public static void fuzzerTestOneInput(byte[] input) {
        target.check(input, HOOK_BYTES_PER_INPUT_BYTE);
    }

    /** Writes the corpus of the target {@code arguments[0]} into the directory {@code arguments[1]}. */
    public static void main(String[] arguments) throws IOException {
        fuzzerInitialize(arguments);
        Path directory = Files.createDirectories(Path.of(arguments[1]));
        List<byte[]> corpus = target.corpus();
        for (int i = 0; i < corpus.size(); i++) {
            Files.write(directory.resolve("seed-" + i), corpus.get(i));
        }
    }
}
