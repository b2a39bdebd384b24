package io.shareddb.engine.managed;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Rotates and reads the error log of an engine. */
public final class EngineLog {
    private static final long MAX_BYTES = 8L << 20;
    private static final int TAIL_BYTES = 8 << 10;
    private static final int TAIL_LINES = 12;
    private static final Pattern ERROR_LEVEL = Pattern.compile("ERROR|FATAL|PANIC|\"s\":\"[EF]\"");

    private EngineLog() {}

    /**
     * Appends {@code .1} to the name of a log that has grown too large, replacing any file of that name. Called before
     * the engine starts.
     */
    public static void rotate(Path file) throws IOException {
        if (Files.isRegularFile(file) && Files.size(file) > MAX_BYTES) {
            Files.move(file, file.resolveSibling(file.getFileName() + ".1"), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /**
     * Returns the last lines for use in an error message. If the end of the log contains errors, returns only those.
     */
    public static String tail(Path file) {
        try (RandomAccessFile log = new RandomAccessFile(file.toFile(), "r")) {
            long from = Math.max(0, log.length() - TAIL_BYTES);
            byte[] bytes = new byte[(int) (log.length() - from)];
            log.seek(from);
            log.readFully(bytes);
            List<String> lines = Arrays.asList(new String(bytes, StandardCharsets.UTF_8).split("\n", -1));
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

    /** Rotates the log of a running engine, which must have opened it for appending. Concurrent lines may be lost. */
    public static void rotateOpen(Path file) throws IOException {
        if (file.toFile().length() > MAX_BYTES) {
            try (RandomAccessFile log = new RandomAccessFile(file.toFile(), "rw");
                    FileOutputStream previous = new FileOutputStream(file + ".1")) {
                log.getChannel().transferTo(log.length() - MAX_BYTES, MAX_BYTES, previous.getChannel());
                log.setLength(0);
            }
        }
    }
}
