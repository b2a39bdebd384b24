package io.shareddb.node.disk;

import io.shareddb.log.io.FolderCopy;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the space that files occupy, with the program {@code du}. Java knows only the lengths of files, which
 * overstate sparse and compressed files, so it adds those up only on a system without {@code du}. Thread-safe.
 */
final class Du implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Du.class);
    private static final Pattern TOTAL = Pattern.compile("(\\d+)\\s+total\\s*\\z");
    private static final int BYTES_PER_BLOCK = 1024;

    private final String program;

    // The lock keeps a process from starting after close().
    private @Nullable Process running; // guarded by this
    private boolean closed; // guarded by this

    Du(String program) {
        this.program = program;
    }

    /**
     * Returns the bytes that the files occupy. Files may be deleted meanwhile. Blocks. Only one thread may call it.
     *
     * @param paths absolute paths of files and directories; links are not followed
     */
    long bytes(List<Path> paths) throws IOException {
        if (paths.isEmpty()) {
            return 0;
        }
        Optional<Process> process = start(paths);
        return process.isPresent() ? readTotal(process.get()) : sumLengths(paths);
    }

    private synchronized Optional<Process> start(List<Path> paths) throws InterruptedIOException {
        if (closed) {
            throw new InterruptedIOException("the node has stopped");
        }
        List<String> command = new ArrayList<>(List.of(program, "-skc"));
        paths.forEach(path -> command.add(path.toString()));
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().clear(); // The environment holds secrets, and a locale would translate the output.
        try {
            running = builder.start();
            return Optional.of(running);
        } catch (IOException e) {
            log.debug("cannot run {}: {}", program, e.toString());
            return Optional.empty();
        }
    }

    /** Ignores the exit code, which also reports a file that an engine has deleted during the count. */
    private long readTotal(Process process) throws IOException {
        try (InputStream output = process.getInputStream()) {
            Matcher total = TOTAL.matcher(new String(output.readAllBytes(), StandardCharsets.ISO_8859_1));
            if (!total.find()) {
                throw new IOException(program + " printed no total");
            }
            return Long.parseLong(total.group(1)) * BYTES_PER_BLOCK;
        } finally {
            process.destroy();
        }
    }

    private static long sumLengths(List<Path> paths) throws IOException {
        long bytes = 0;
        for (Path path : paths) {
            bytes += FolderCopy.totalBytes(path);
        }
        return bytes;
    }

    /** Ends a running count, without waiting for it. */
    @Override
    public synchronized void close() {
        closed = true;
        if (running != null) {
            running.destroyForcibly();
        }
    }
}
