package io.shareddb.proxy.mysql.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.proxy.core.NodeMemory;
import io.shareddb.proxy.core.SessionMemory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeMemoryTest {
    private static final int MEGABYTE = 1 << 20;

    private final NodeMemory node = new NodeMemory(8L * MEGABYTE);
    private final List<String> granted = new ArrayList<>();

    private SessionMemory session(String name) {
        return new SessionMemory(node, () -> granted.add(name));
    }

    @Test
    void commandsWaitInOrderOfArrival() {
        SessionMemory first = session("first");
        SessionMemory second = session("second");
        assertThat(first.admitCommand(MEGABYTE, false)).isTrue();
        assertThat(second.admitCommand(MEGABYTE, false)).isFalse();
        assertThat(session("third").admitCommand(MEGABYTE, false)).isFalse();
        assertThat(session("small").admitCommand(100, false)).isTrue();
        first.commandEnded(0);
        assertThat(granted).containsExactly("second");
        assertThat(second.admitCommand(MEGABYTE, false)).isTrue();
    }

    @Test
    void lockHolderBypassesTheQueue() {
        assertThat(session("blocked").admitCommand(MEGABYTE, false)).isTrue();
        assertThat(session("queued").admitCommand(MEGABYTE, false)).isFalse();
        assertThat(session("holder").admitCommand(MEGABYTE, true)).isTrue();
    }

    @Test
    void slowSenderTimesOutOnlyIfOtherCommandsWait() {
        SessionMemory slow = session("slow");
        slow.admitCommand(MEGABYTE, false);
        long later = System.nanoTime() + Duration.ofHours(1).toNanos();
        assertThat(slow.blocksOthersLongerThan(Duration.ofMinutes(1), later)).isFalse();
        session("other").admitCommand(MEGABYTE, false);
        assertThat(slow.blocksOthersLongerThan(Duration.ofMinutes(1), later)).isTrue();
    }
}
