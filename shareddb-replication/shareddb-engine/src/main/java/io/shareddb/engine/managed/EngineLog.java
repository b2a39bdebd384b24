package io.shareddb.engine.managed;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/** Rotates and reads the error log of an engine. */
public final class EngineLog {
    private static final long MAX_BYTES = 8L << 20;
    private static final int TAIL_BYTES = 8 << 10;
    private static final int TAIL_LINES = 12;
    private static final Pattern ERROR_LEVEL = Pattern.compile("ERROR|FATAL|PANIC|\"s\":\"[EF]\"");

    private EngineLog() {}

    /**
     * Returns the last lines for use in an error message. If the end of the log contains errors, returns only those.
     */
    public static String tail(Path file) {
        try {
            List<String> lines = Arrays.asList(readEnd(file).split("\n", -1));
            List<String> errors = lines.stream()
                    .filter(line -> ERROR_LEVEL.matcher(line).find())
                    .collect(Collectors.toList());
            List<String> selected = errors.isEmpty() ? lines : errors;
            return "last lines of " + file + ":\n"
                    + String.join("\n", selected.subList(Math.max(0, selected.size() - TAIL_LINES), selected.size()));
        } catch (IOException e) {
            return "its log " + file + " cannot be read: " + e.getMessage();
        }
    }

    /** Returns the last match of {@code pattern} near the end of the log, if the log is readable and has one. */
    public static Optional<MatchResult> findLast(Path file, Pattern pattern) {
        try {
            return pattern.matcher(readEnd(file)).results().reduce((earlier, later) -> later);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static String readEnd(Path file) throws IOException {
        try (RandomAccessFile log = new RandomAccessFile(file.toFile(), "r")) {
            log.seek(Math.max(0, log.length() - TAIL_BYTES));
            byte[] bytes = new byte[TAIL_BYTES];
            return new String(bytes, 0, Math.max(0, log.read(bytes)), StandardCharsets.UTF_8);
        }
    }

    /**
     * Moves the end of a log that has grown too large to the file with the suffix {@code .1}, and empties the log. A
     * running engine must have opened the log for appending. Concurrent lines may be lost.
     */
    static void rotate(Path file) {
        if (file.toFile().length() > MAX_BYTES) {
            try (RandomAccessFile current = new RandomAccessFile(file.toFile(), "rw");
                    FileOutputStream previous = new FileOutputStream(file + ".1")) {
                current.getChannel()
                        .transferTo(Math.max(0, current.length() - MAX_BYTES), MAX_BYTES, previous.getChannel());
                current.setLength(0);
            } catch (IOException e) {
                LoggerFactory.getLogger(EngineLog.class).debug("cannot rotate {}", file, e);
            }
        }
    }
}
