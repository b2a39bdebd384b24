package io.shareddb.api.admin.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReseedWatchTest {
    private final List<String> events = new ArrayList<>();
    private final ReseedWatch watch = new ReseedWatch(
            "node2", Clock.fixed(Instant.EPOCH, ZoneOffset.UTC), (level, text, detail) -> events.add(text));

    private void passThrough(NodeState... states) {
        for (NodeState state : states) {
            watch.accept(new RoleView(state, "", 1, Optional.empty(), false, state == NodeState.FOLLOWING, false));
        }
    }

    @Test
    void reseedIsReportedOnceHoweverShortItIs() {
        passThrough(
                NodeState.FOLLOWING,
                NodeState.RESEEDING,
                NodeState.RESEEDING,
                NodeState.FOLLOWING,
                NodeState.FOLLOWING);

        assertThat(events).containsExactly("node2 is being reseeded", "node2 was reseeded");
    }

    @Test
    void reseedEndsWhenTheEngineHasStartedAgain() {
        passThrough(NodeState.RESEEDING, NodeState.STARTING);
        assertThat(events).containsExactly("node2 is being reseeded");

        passThrough(NodeState.FOLLOWING);
        assertThat(events).endsWith("node2 was reseeded");
    }
}
