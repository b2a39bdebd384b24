package io.shareddb.testing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Asks {@code du} for the disk space of a file, because Java reports only its length. */
public final class DiskUsage {
    private DiskUsage() {}

    /** Returns the number of bytes that the file system has allocated to {@code file}. */
    public static long bytes(Path file) throws IOException, InterruptedException {
        Process du = new ProcessBuilder("du", "-k", file.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(du.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (du.waitFor() != 0) {
            throw new IOException(output);
        }
        return Long.parseLong(output.substring(0, output.indexOf('\t'))) << 10;
    }
}
