package io.shareddb.api.admin.monitor;

import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Notices when a reseed of this node begins and ends. It hears of every change of the role, because a small database is
 * copied between two of the monitor's looks. The role's thread only.
 */
final class ReseedWatch implements Consumer<RoleView> {
    private final String node;
    private final Clock clock;
    private final Listener listener;
    private @Nullable Instant began;
    private String reason = "";

    /** Gets the events, with the fields of {@link ClusterEvent}. Must not block. */
    interface Listener {
        void happened(String level, String text, String detail);
    }

    ReseedWatch(String node, Clock clock, Listener listener) {
        this.node = node;
        this.clock = clock;
        this.listener = listener;
    }

    @Override
    public void accept(RoleView view) {
        Instant since = began;
        boolean reseeding = view.state() == NodeState.RESEEDING;
        if (since == null && reseeding) {
            began = clock.instant();
            reason = view.reason();
            listener.happened("warn", node + " is being reseeded", reason);
        } else if (since != null && !reseeding && view.readable()) {
            began = null;
            String took = EventDetector.seconds(Duration.between(since, clock.instant()));
            listener.happened("info", node + " was reseeded", "The reseed took " + took + ". Reason: " + reason);
        }
    }
}
