package io.shareddb.engine.postgresql.managed;

import io.shareddb.engine.postgresql.process.ServerHome;
import io.shareddb.log.io.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The directory in which the next data directory is built. Incomplete files therefore never start. Methods block. */
record Staging(ServerHome home) {
    Path path() {
        return home.data().resolveSibling("incoming");
    }

    /** Returns the directory after emptying it. */
    Path clear() throws IOException {
        Folders.delete(path());
        return Files.createDirectory(path(), Folders.OWNER_ONLY);
    }

    /** Syncs the files, and replaces the data directory with them. The engine must be stopped. */
    void install() throws IOException {
        Folders.forceRecursively(path());
        Folders.replace(complete(), path());
        finishInstall();
    }

    /** Completes an {@link #install} that a crash has interrupted after the old files were given up. */
    void finishInstall() throws IOException {
        if (Files.exists(complete())) {
            Folders.replace(home.data(), complete());
        }
    }

    private Path complete() {
        return home.data().resolveSibling("incoming.complete");
    }
}
