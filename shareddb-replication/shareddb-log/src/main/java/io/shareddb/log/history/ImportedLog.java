package io.shareddb.log.history;

import io.shareddb.log.LeadershipListener;
import io.shareddb.log.LogCorruptException;
import io.shareddb.log.LogCursor;
import io.shareddb.log.LogEntry;
import io.shareddb.log.NodeId;
import io.shareddb.log.Position;
import io.shareddb.log.RetainedLog;
import io.shareddb.log.position.LogMark;
import io.shareddb.log.position.PositionCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The transaction history of a lost cluster, assembled from {@link LogExcerpt}s. One thread adds all excerpts. The
 * {@link #history} is thread-safe afterwards, and keeps only one excerpt in memory.
 */
public final class ImportedLog implements AutoCloseable {
    private final Loader loader;
    private final LogHistory history;
    private final NavigableMap<Long, LogExcerpt.Span> spans = new ConcurrentSkipListMap<>(); // By last index.
    private volatile @Nullable LogExcerpt recent;

    /** Reads an excerpt again after it was added. */
    @FunctionalInterface
    public interface Loader {
        LogExcerpt load(LogExcerpt.Span span) throws IOException;
    }

    /** Creates an empty history, which keeps its index in the empty directory {@code indexDirectory}. */
    public ImportedLog(Path indexDirectory, Collection<? extends PositionCodec> codecs, Loader loader) {
        this.loader = loader;
        this.history = new LogHistory(indexDirectory, codecs, new Entries(), new NoLeadership());
    }

    /**
     * Adds the excerpt that starts at the end of the previous one. The first excerpt must start between transactions.
     *
     * @throws LogCorruptException if the excerpt does not continue the history
     */
    public void add(LogExcerpt excerpt) {
        LogExcerpt.Span span = excerpt.span();
        if (spans.isEmpty()) {
            history.onSnapshot(new Position(0, span.firstIndex() - 1), excerpt.state(), span.firstIndex());
        }
        LogMark end = history.committed().mark();
        if (!span.start().equals(end)) {
            throw new LogCorruptException("excerpt after " + span.start().text() + " (expected: " + end.text() + ")");
        }
        spans.putIfAbsent(span.lastIndex(), span);
        for (long index = span.firstIndex(); index <= span.lastIndex(); index++) {
            history.apply(excerpt.entry(index));
        }
    }

    public LogHistory history() {
        return history;
    }

    @Override
    public void close() {
        history.close();
    }

    private LogExcerpt load(LogExcerpt.Span span) {
        LogExcerpt excerpt = recent;
        if (excerpt == null || !excerpt.span().equals(span)) {
            try {
                excerpt = loader.load(span);
            } catch (IOException e) {
                throw new UncheckedIOException(e.getMessage(), e);
            }
            recent = excerpt;
        }
        return excerpt;
    }

    private final class Entries implements RetainedLog {
        @Override
        public long firstIndex() {
            return spans.isEmpty() ? 1 : spans.firstEntry().getValue().firstIndex();
        }

        @Override
        public LogCursor read(long fromIndex) {
            return new LogCursor() {
                private long next = fromIndex;

                @Override
                public @Nullable LogEntry next(Duration timeout) throws InterruptedException {
                    Map.Entry<Long, LogExcerpt.Span> holder = spans.ceilingEntry(next);
                    if (holder == null) {
                        TimeUnit.NANOSECONDS.sleep(timeout.toNanos()); // An early return means a closed log.
                        return null;
                    }
                    return load(holder.getValue()).entry(next++);
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public void compact(long index) {}
    }

    /** Ignores the events of a running log, which an imported log never has. */
    private static final class NoLeadership implements LeadershipListener {
        @Override
        public void onLeader(long term) {}

        @Override
        public void onNotLeader(long term) {}

        @Override
        public void onLeaderChanged(Optional<NodeId> leader, long term) {}

        @Override
        public void onReseedRequired(long firstAvailable) {}

        @Override
        public void onFatal(Throwable cause) {}
    }
}
