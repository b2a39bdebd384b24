package io.shareddb.node.member;

import io.shareddb.cluster.member.LocalNode;
import io.shareddb.log.io.DurableFiles;
import io.shareddb.log.io.Folders;
import io.shareddb.node.layout.NodeLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
     * Moves the log and indexes aside so that the node can rejoin under a new id.
     *
     * <p>The call can be repeated. Any files in the original location then belong to an unfinished attempt to rejoin,
     * and are deleted.
     */
    public void layAside(LocalNode.Former former) throws IOException {
        Path place = layout.former().resolve(former.id().value());
        if (!Files.exists(place)) {
            delete();
            DurableFiles.createDirectories(place);
        }
        for (Path directory : new Path[] {layout.log(), layout.archive()}) {
            Path target = place.resolve(directory.getFileName());
            if (!Files.exists(directory)) {
                continue;
            }
            if (Files.exists(target)) {
                Folders.wipe(directory);
            } else {
                DurableFiles.move(directory, target);
                logger.info("{} of {} was moved to {}", directory.getFileName(), former.id(), place);
            }
        }
    }

    /** Deletes the retired log. Called once the new log is complete. */
    void delete() throws IOException {
        if (Files.exists(layout.former())) {
            try (Stream<Path> kept = Files.list(layout.former())) {
                logger.info("deleted the former Raft logs {}", kept.toList());
            }
            Folders.delete(layout.former());
        }
    }
}
