package io.shareddb.proxy.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RouterTest {
    @ParameterizedTest
    @CsvSource({
        "LEADER, ANY_ENGINE, engine, LEADER",
        "LEADER, LEADER, writer peer, LEADER",
        "LEADER, ANY_ENGINE, reader leader, WAIT",
        "FOLLOWER, ANY_ENGINE, engine leader, LOCAL",
        "FOLLOWER, ANY_ENGINE, reader last, LOCAL",
        "FOLLOWER, ANY_ENGINE, leader, LEADER",
        "FOLLOWER, ANY_ENGINE, engine leader pinned, LEADER",
        "FOLLOWER, ANY_ENGINE, engine leader peer, WAIT",
        "FOLLOWER, LAST_ENGINE, engine leader, LOCAL",
        "FOLLOWER, LAST_ENGINE, engine leader last, LEADER",
        "FOLLOWER, LEADER, engine writer, LEADER",
        "FOLLOWER, LEADER, engine reader, WAIT",
        "UNREADABLE, ANY_ENGINE, engine reader leader, LEADER",
        "UNREADABLE, ANY_ENGINE, engine reader, WAIT"
    })
    void routeDependsOnRoleAndSessionState(
            Router.Role role, Router.EngineRequirement requirement, String facts, Router.Route expected) {
        assertThat(Router.route(role, requirement, new FakeRoutingContext(List.of(facts.split(" ")))))
                .isEqualTo(expected);
    }

    private record FakeRoutingContext(List<String> facts) implements Router.RoutingContext {
        @Override
        public boolean isPeer() {
            return facts.contains("peer");
        }

        @Override
        public boolean isPinned() {
            return facts.contains("pinned");
        }

        @Override
        public boolean lastUsedLeader() {
            return facts.contains("last");
        }

        @Override
        public boolean hasLeaderConnection() {
            return facts.contains("writer");
        }

        @Override
        public boolean hasLocalConnection() {
            return facts.contains("reader");
        }

        @Override
        public boolean isEngineRunning() {
            return facts.contains("engine");
        }

        @Override
        public boolean isLeaderKnown() {
            return facts.contains("leader");
        }
    }
}
