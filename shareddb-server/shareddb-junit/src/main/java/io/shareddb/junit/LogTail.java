package io.shareddb.junit;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Reads the entries that another process appends to a log file. Thread-safe. */
final class LogTail {
    /** The maximum size of one read. An operator rotates its log at 10 MB. */
    private static final int MAX_BYTES = 16 << 20;

    private static final Pattern NEXT_ENTRY = Pattern.compile("\n(?=\\d{4}-\\d\\d-\\d\\d [\\d:]{8}\\.\\d{3} )");
    private static final Pattern ERROR_ENTRY = Pattern.compile("^\\S+ \\S+ ERROR |\n\\s+at \\S+\\(");

    private final Path file;
    private @Nullable Object fileKey;
    private long offset;

    LogTail(Path file) {
        this.file = file;
    }

    /** Copies new entries to {@code log}. Errors and stack traces are logged at ERROR, all other entries at INFO. */
    void forwardTo(Logger log) {
        for (String entry : poll()) {
            if (ERROR_ENTRY.matcher(entry).find()) {
                log.error(entry);
            } else {
                log.info(entry);
            }
        }
    }

    /** Returns the entries since the last call. An entry includes its stack trace. */
    synchronized List<String> poll() {
        try (InputStream in = Files.newInputStream(file)) {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            if (!Objects.equals(fileKey, attributes.fileKey()) || attributes.size() < offset) {
                fileKey = attributes.fileKey();
                offset = 0;
            }
            in.skipNBytes(offset);
            byte[] bytes = in.readNBytes(MAX_BYTES);
            int length = bytes.length;
            while (length > 0 && bytes[length - 1] != '\n') { // The writer has not finished the last line.
                length--;
            }
            offset += length;
            return length == 0
                    ? List.of()
                    : NEXT_ENTRY
                            .splitAsStream(new String(bytes, 0, length - 1, StandardCharsets.UTF_8))
                            .toList();
        } catch (IOException e) {
            return List.of(); // The node has not started yet, or a test has deleted its directory.
        }
    }
}
