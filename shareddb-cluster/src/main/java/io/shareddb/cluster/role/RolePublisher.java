package io.shareddb.cluster.role;

import io.shareddb.cluster.role.health.Fence;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the current {@link RoleView} and announces each change once, in order. The view is the one that the role thread
 * has published, unless a {@link Fence} replaces it. Thread-safe; only one thread may publish.
 */
final class RolePublisher {
    private static final Logger log = LoggerFactory.getLogger(RolePublisher.class);

    private final String nodeName;
    private volatile RoleView published =
            new RoleView(NodeState.STARTING, "waiting to be started", 0, Optional.empty(), false, false, false);
    private volatile Optional<Fence> fence = Optional.empty();

    // Both are guarded by this, because the role thread and the watchdog announce changes.
    private final List<Consumer<RoleView>> listeners = new ArrayList<>();
    private RoleView announced = published;

    RolePublisher(String nodeName) {
        this.nodeName = nodeName;
    }

    /** Returns the current view, without a lock. */
    RoleView view() {
        Optional<Fence> current = fence;
        return current.isPresent() ? current.get().applyTo(published) : published;
    }

    /** Returns the view that the role thread has published last. */
    RoleView published() {
        return published;
    }

    synchronized void addListener(Consumer<RoleView> listener) {
        listeners.add(listener);
        listener.accept(announced);
    }

    /**
     * Publishes {@code next} if it differs from the last view. {@code STOPPED} is terminal, so later views are ignored.
     */
    void publish(RoleView next) {
        RoleView before = published;
        if (next.equals(before) || before.state() == NodeState.STOPPED) {
            return;
        }
        published = next;
        logChange(before, next);
        announce();
    }

    void setFence(Optional<Fence> next) {
        if (!next.equals(fence)) {
            fence = next;
            announce();
        }
    }

    private synchronized void announce() {
        RoleView next = view();
        if (next.equals(announced) || announced.state() == NodeState.STOPPED) {
            return;
        }
        announced = next;
        for (Consumer<RoleView> listener : listeners) {
            try {
                listener.accept(next);
            } catch (RuntimeException e) {
                log.error("{}: a role listener failed on {}", nodeName, next, e);
            }
        }
    }

    private void logChange(RoleView before, RoleView next) {
        boolean reasonOnly = before.state() == next.state()
                && before.epoch() == next.epoch()
                && before.leader().equals(next.leader())
                && before.writable() == next.writable()
                && before.readable() == next.readable();
        if (reasonOnly) {
            log.debug("{} {}: {}", nodeName, next.state(), next.reason());
        } else if (next.state() == NodeState.FAILED) {
            log.error("{} FAILED: {}", nodeName, next.reason());
        } else {
            log.info(
                    "{} {}: epoch={} leader={} writable={} readable={} {}",
                    nodeName,
                    next.state(),
                    next.epoch(),
                    next.leader().map(Object::toString).orElse("none"),
                    next.writable(),
                    next.readable(),
                    next.reason());
        }
    }
}
