package io.shareddb.api.peer;

import io.shareddb.cluster.member.PeerAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Adapts one kind of timeout to each peer. With a fixed timeout, a node that is short of CPU time would
 * abandon and repeat the same work forever. Thread-safe.
 */
final class AdaptiveTimeouts {
    static final Duration MAX_TIMEOUT = Duration.ofSeconds(16);

    private final Duration minimum;
    private final Map<PeerAddress, Duration> extended = new ConcurrentHashMap<>();

    AdaptiveTimeouts(Duration minimum) {
        this.minimum = minimum;
    }

    Duration of(PeerAddress address) {
        return extended.getOrDefault(address, minimum);
    }

    /** Gives the next attempt twice the time after which this one has succeeded or failed. */
    void record(PeerAddress address, Duration elapsed) {
        Duration next = elapsed.multipliedBy(2);
        if (next.compareTo(minimum) <= 0) {
            extended.remove(address);
        } else {
            extended.put(address, next.compareTo(MAX_TIMEOUT) < 0 ? next : MAX_TIMEOUT);
        }
    }
}
