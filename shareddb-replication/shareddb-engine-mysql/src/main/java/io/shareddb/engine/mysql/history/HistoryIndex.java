package io.shareddb.engine.mysql.history;

import io.shareddb.log.archive.LogArchive;
import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An index from tables and rows to the transactions that changed them. The index is derived from the log, and any part
 * of it may be missing. Searches read the log for transactions that are not indexed.
 *
 * <p>Thread-safe, but only one thread may call {@link #update}.
 */
public final class HistoryIndex {
    private static final Logger log = LoggerFactory.getLogger(HistoryIndex.class);

    private final Path directory;
    private final LogArchive archive;
    private final NavigableMap<Long, IndexBlock> blocks = new ConcurrentSkipListMap<>();
    private @Nullable BlockBuilder unfinished;

    /** Opens the index in {@code directory}. The directory must be deleted whenever the log is replaced. */
    public HistoryIndex(Path directory, LogArchive archive) throws IOException {
        this.directory = directory;
        this.archive = archive;
        if (Files.isDirectory(directory)) {
            try (Stream<Path> files = Files.list(directory)) {
                files.flatMap(file -> IndexBlock.of(file).stream()).forEach(block -> blocks.put(block.first(), block));
            }
        }
    }

    /**
     * Deletes the blocks whose transactions have left the log, and builds the oldest missing block.
     *
     * @param pace called frequently; it may block to slow the work down, or throw to abort it
     * @return whether a block was completed, in which case more work may remain
     */
    public boolean update(Runnable pace) throws IOException, InterruptedException {
        long last = archive.committed().seq();
        long oldest = archive.firstSeq();
        long begin = oldest;
        for (IndexBlock block : blocks.values()) {
            if (block.last() < oldest) {
                drop(block);
            } else if (block.first() <= begin) {
                begin = Math.max(begin, block.last() + 1);
            }
        }
        long end = Objects.requireNonNullElse(blocks.higherKey(begin), Long.MAX_VALUE);
        BlockBuilder builder = unfinished != null && unfinished.first() == begin ? unfinished : new BlockBuilder(begin);
        unfinished = null;
        try (HistoryReader reader = new HistoryReader(archive, null)) {
            while (!builder.isFull() && builder.next() < end) {
                if (builder.next() > last) {
                    unfinished = builder;
                    return false;
                }
                pace.run();
                builder.add(reader.transaction(builder.next()), pace);
            }
        }
        Files.createDirectories(directory);
        blocks.put(begin, builder.write(directory));
        return true;
    }

    /** Returns the block that covers {@code seq}, or null if there is none. */
    @Nullable
    IndexBlock blockOf(long seq) {
        Map.Entry<Long, IndexBlock> below = blocks.floorEntry(seq);
        return below != null && below.getValue().last() >= seq ? below.getValue() : null;
    }

    /** Deletes an unreadable block. The next update rebuilds it. */
    void damaged(IndexBlock block, IOException cause) {
        log.info("{} cannot be read and will be recreated: {}", block.file(), FailureText.of(cause));
        drop(block);
    }

    private synchronized void drop(IndexBlock block) {
        if (!block.equals(blocks.get(block.first()))) {
            return;
        }
        try {
            Files.deleteIfExists(block.file());
        } catch (IOException e) {
            log.warn("cannot delete {}: {}", block.file(), FailureText.of(e));
        }
        blocks.remove(block.first());
    }
}
