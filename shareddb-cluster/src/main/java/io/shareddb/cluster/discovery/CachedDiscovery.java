package io.shareddb.cluster.discovery;

import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Caches the result of a directory lookup. The last result also stays in use while lookups fail. Thread-safe. */
public final class CachedDiscovery implements Discovery {
    private static final Logger log = LoggerFactory.getLogger(CachedDiscovery.class);

    /** A directory of nodes. */
    public interface Directory {
        /** Looks up the addresses of the nodes. Blocks for a few seconds at most. */
        Set<PeerAddress> ask() throws IOException, InterruptedException;

        /** Returns a description for log messages. */
        String describe();
    }

    private final Directory directory;
    private final Duration keep;
    private final LongSupplier nanoTime;
    private Set<PeerAddress> known = Set.of(); // guarded by this
    private String problem = ""; // guarded by this
    private long askedNanos; // guarded by this
    private boolean asked; // guarded by this

    /**
     * Creates the cache without performing a lookup.
     *
     * @param keep the time after a successful or failed lookup until the next one
     * @param nanoTime a monotonic clock, in nanoseconds
     */
    public CachedDiscovery(Directory directory, Duration keep, LongSupplier nanoTime) {
        this.directory = directory;
        this.keep = keep;
        this.nanoTime = nanoTime;
    }

    @Override
    public synchronized Set<PeerAddress> addresses() {
        if (asked && nanoTime.getAsLong() - askedNanos < keep.toNanos()) {
            return known;
        }
        try {
            Set<PeerAddress> found = directory.ask();
            if (!found.equals(known)) {
                log.info("{} resolves to {}", directory.describe(), found);
            }
            known = Set.copyOf(found);
            problem = "";
        } catch (IOException e) {
            note(FailureText.of(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        asked = true;
        askedNanos = nanoTime.getAsLong();
        return known;
    }

    private synchronized void note(String now) {
        if (!now.equals(problem)) {
            log.warn("cannot resolve {}, using the last result ({}): {}", directory.describe(), known, now);
            problem = now;
        }
    }
}
