package io.shareddb.log.transport;

import io.shareddb.log.io.DaemonThreads;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * Resolves a member's host name for each new connection, because the member may have moved. Thread-safe.
 *
 * <p>An outage of the network often includes the name server. If a lookup fails or is slow, the resolver therefore
 * returns the last known address. Another node at that address does no harm, because each connection names the node
 * that it expects.
 */
public final class AddressResolver {
    private static final Duration PATIENCE = Duration.ofMillis(250);

    private final UnaryOperator<InetSocketAddress> nameService;
    private final Duration patience;

    // Both maps are guarded by this, and have at most one entry for each name that a member has advertised.
    private final Map<InetSocketAddress, CompletableFuture<InetSocketAddress>> lookups = new HashMap<>();
    private final Map<InetSocketAddress, InetSocketAddress> lastKnown = new HashMap<>();

    /** Creates a resolver that uses the JVM's name service, including its cache. */
    public AddressResolver() {
        this(address -> new InetSocketAddress(address.getHostString(), address.getPort()), PATIENCE);
    }

    /**
     * Creates a resolver with another name service.
     *
     * @param nameService may block, and returns an unresolved address if it fails
     * @param patience the longest wait for a name that has been resolved before
     */
    AddressResolver(UnaryOperator<InetSocketAddress> nameService, Duration patience) {
        this.nameService = nameService;
        this.patience = patience;
    }

    /** Returns the address to connect to, which is unresolved if the name has never been found. Does not block. */
    synchronized CompletableFuture<InetSocketAddress> resolve(InetSocketAddress address) {
        if (!address.isUnresolved()) {
            return CompletableFuture.completedFuture(address);
        }
        CompletableFuture<InetSocketAddress> result = lookups.computeIfAbsent(address, this::startLookup);
        InetSocketAddress known = lastKnown.get(address);
        if (known != null) {
            return result.completeOnTimeout(known, patience.toMillis(), TimeUnit.MILLISECONDS);
        }
        return result;
    }

    /** Starts the only lookup of a name, so that a silent name server occupies one thread for each member. */
    private CompletableFuture<InetSocketAddress> startLookup(InetSocketAddress address) {
        CompletableFuture<InetSocketAddress> result = new CompletableFuture<>();
        DaemonThreads.start("shareddb-lookup", () -> {
            InetSocketAddress found = address;
            try {
                found = nameService.apply(address);
            } finally {
                result.complete(endLookup(address, found));
            }
        });
        return result;
    }

    private synchronized InetSocketAddress endLookup(InetSocketAddress address, InetSocketAddress found) {
        lookups.remove(address);
        if (!found.isUnresolved()) {
            lastKnown.put(address, found);
        }
        return lastKnown.getOrDefault(address, found);
    }
}
