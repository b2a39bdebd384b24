package io.shareddb.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.microraft.Ordered;
import io.microraft.impl.util.OrderedFuture;
import io.shareddb.log.transport.LogThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ReadBarriersTest {
    private final List<OrderedFuture<Object>> rounds = new ArrayList<>();
    private final ReadBarriers barriers = new ReadBarriers(new DirectThread(), this::startRound);

    @Test
    void lateBarrierWaitsForTheNextRound() {
        CompletableFuture<Long> early = new CompletableFuture<>();
        CompletableFuture<Long> late = new CompletableFuture<>();
        barriers.onRoleChanged(true, true);

        barriers.add(early);
        barriers.add(late);
        assertThat(rounds).hasSize(1);

        rounds.get(0).complete(7, "first");
        assertThat(early).isCompletedWithValue(7L);
        assertThat(late).isNotDone();

        rounds.get(1).complete(9, "second");
        assertThat(late).isCompletedWithValue(9L);
    }

    private CompletableFuture<Ordered<Object>> startRound() {
        OrderedFuture<Object> round = new OrderedFuture<>();
        rounds.add(round);
        return round;
    }

    /** Runs each task immediately. */
    private static final class DirectThread implements LogThread {
        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public void schedule(Runnable task, Duration delay) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isCurrent() {
            return true;
        }

        @Override
        public long nanoTime() {
            return 0;
        }
    }
}
