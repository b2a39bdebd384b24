package io.shareddb.cluster.role;

import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the current {@link RoleView} and publishes each change once, in order. Reads are thread-safe; only one thread
 * may publish.
 */
final class RolePublisher {
    private static final Logger log = LoggerFactory.getLogger(RolePublisher.class);

    private final String nodeName;
    private final List<Consumer<RoleView>> listeners = new CopyOnWriteArrayList<>();
    private volatile RoleView view =
            new RoleView(NodeState.STARTING, "waiting to be started", 0, Optional.empty(), false, false, false);

    RolePublisher(String nodeName) {
        this.nodeName = nodeName;
    }

    RoleView view() {
        return view;
    }

    void addListener(Consumer<RoleView> listener) {
        listeners.add(listener);
        listener.accept(view);
    }

    /**
     * Publishes {@code next} if it differs from the current view. {@code STOPPED} is terminal, so later views are
     * ignored.
     */
    void publish(RoleView next) {
        RoleView before = view;
        if (next.equals(before) || before.state() == NodeState.STOPPED) {
            return;
        }
        view = next;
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
        for (Consumer<RoleView> listener : listeners) {
            try {
                listener.accept(next);
            } catch (RuntimeException e) {
                log.error("{}: a role listener failed on {}", nodeName, next, e);
            }
        }
    }
}
