package io.shareddb.cluster.policy;

import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers the leadership, so that the cluster can continue without this node, for example when its disk is nearly
 * full. Attempts are rate-limited, because there may be no eligible successor. Running statements are aborted, because
 * their commits may be blocked by the full disk. Poll thread only.
 */
public final class ForcedSwitchover {
    private static final Logger log = LoggerFactory.getLogger(ForcedSwitchover.class);
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private final PolicyContext node;
    private long lastAttemptNanos;

    public ForcedSwitchover(PolicyContext node) {
        this.node = node;
        this.lastAttemptNanos = node.nanoTime().getAsLong() - INTERVAL.toNanos();
    }

    /** Starts a switchover if this node accepts writes and has made no recent attempt. Does not block. */
    public void attempt() {
        long now = node.nanoTime().getAsLong();
        if (node.role().view().writable() && now - lastAttemptNanos > INTERVAL.toNanos()) {
            lastAttemptNanos = now;
            node.role()
                    .transferLeadership(Optional.empty(), true)
                    .whenComplete(
                            (_, failure) -> log.debug("{} tried to switch over: failure={}", node.selfId(), failure));
        }
    }
}
