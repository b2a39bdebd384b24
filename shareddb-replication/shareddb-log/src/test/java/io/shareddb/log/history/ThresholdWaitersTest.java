package io.shareddb.log.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ThresholdWaitersTest {
    @Test
    void cancelledWaiterIsRemoved() {
        ThresholdWaiters waiters = new ThresholdWaiters();
        CompletableFuture<Void> near = waiters.whenReached(5);
        waiters.whenReached(Long.MAX_VALUE - 1).cancel(false);
        assertThat(waiters.size()).isOne();
        waiters.advanceTo(5);
        assertThat(near).isCompleted();
        assertThat(waiters.size()).isZero();
    }
}
