package io.shareddb.cluster.discovery;

import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Caches the result of a directory lookup. The last result also stays in use while lookups fail. Thread-safe. */
public final class CachedDiscovery implements Discovery {
    private static final Logger log = LoggerFactory.getLogger(CachedDiscovery.class);

    private final DnsDirectory directory;
    private final Duration ttl;
    private final LongSupplier nanoTime;
    private Set<PeerAddress> cachedAddresses = Set.of(); // guarded by this
    private String lastError = ""; // guarded by this
    private long lastLookupNanos; // guarded by this
    private boolean lookedUp; // guarded by this

    /**
     * Creates the cache without performing a lookup.
     *
     * @param ttl the time after a successful or failed lookup until the next one
     * @param nanoTime a monotonic clock, in nanoseconds
     */
    public CachedDiscovery(DnsDirectory directory, Duration ttl, LongSupplier nanoTime) {
        this.directory = directory;
        this.ttl = ttl;
        this.nanoTime = nanoTime;
    }

    @Override
    public synchronized Set<PeerAddress> addresses() {
        if (lookedUp && nanoTime.getAsLong() - lastLookupNanos < ttl.toNanos()) {
            return cachedAddresses;
        }
        try {
            Set<PeerAddress> found = directory.lookup();
            if (!found.equals(cachedAddresses)) {
                log.info("{} resolves to {}", directory.describe(), found);
            }
            cachedAddresses = Set.copyOf(found);
            lastError = "";
        } catch (IOException e) {
            logFailure(FailureText.of(e));
        }
        lookedUp = true;
        lastLookupNanos = nanoTime.getAsLong();
        return cachedAddresses;
    }

    private synchronized void logFailure(String error) {
        if (!error.equals(lastError)) {
            log.warn("cannot resolve {}, using the last result ({}): {}", directory.describe(), cachedAddresses, error);
            lastError = error;
        }
    }

    /**
     * A DNS name with one address record per node, such as the name of a headless service. Thread-safe.
     *
     * @param name the name to pass to the resolver
     * @param port the port of the cluster API on all nodes
     * @param resolver performs the DNS lookup
     */
    public record DnsDirectory(String name, int port, Resolver resolver) {
        /** Resolves a DNS name. */
        @FunctionalInterface
        public interface Resolver {
            InetAddress[] resolve(String name) throws IOException;
        }

        /** Looks up the addresses of the nodes. Blocks for a few seconds at most. */
        public Set<PeerAddress> lookup() throws IOException {
            Set<PeerAddress> found = new LinkedHashSet<>();
            for (InetAddress address : resolver.resolve(name)) {
                found.add(new PeerAddress(address.getHostAddress(), port));
            }
            return found;
        }

        /** Returns a description for log messages. */
        public String describe() {
            return "dns:" + name;
        }
    }
}
