package io.shareddb.node.member;

import io.shareddb.log.io.DurableFiles;
import io.shareddb.log.io.Folders;
import io.shareddb.node.layout.NodeLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log and indexes that a node has abandoned. They are moved aside before the node starts new ones, and deleted when
 * it becomes a voter again. Not thread-safe.
 */
public record RetiredLog(NodeLayout layout) {
    private static final Logger logger = LoggerFactory.getLogger(RetiredLog.class);

    /**
     * Moves the log and indexes aside so that the node can start a new log.
     *
     * <p>This method is safe to retry. On a retry, any files in the original location belong to an unfinished attempt
     * to rejoin, and are deleted.
     *
     * @param owner the ID of the node or cluster to which the log belonged
     */
    public void moveAside(String owner) throws IOException {
        if (!Files.exists(layout.retiredLog().resolve(owner))) {
            delete();
        }
        for (Path directory : List.of(layout.log(), layout.history())) {
            Path retiredDirectory =
                    DurableFiles.createDirectories(retiredBeside(directory).resolve(owner));
            Path target = retiredDirectory.resolve(directory.getFileName());
            if (!Files.exists(directory)) {
                continue;
            }
            if (Files.exists(target)) {
                Folders.deleteAtomically(directory);
            } else {
                DurableFiles.move(directory, target);
                logger.info("{} of {} was moved to {}", directory.getFileName(), owner, retiredDirectory);
            }
        }
    }

    /** Deletes the retired log. Called once the new log is complete. */
    void delete() throws IOException {
        if (Files.exists(layout.retiredLog())) {
            try (Stream<Path> retiredLogs = Files.list(layout.retiredLog())) {
                logger.info("deleted the former Raft logs {}", retiredLogs.toList());
            }
            Folders.delete(retiredBeside(layout.history()));
            Folders.delete(layout.retiredLog());
        }
    }

    private Path retiredBeside(Path directory) {
        return directory.resolveSibling(layout.retiredLog().getFileName());
    }
}
