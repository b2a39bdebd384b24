package io.shareddb.log.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ExpediterTest {
    @Test
    void requestEndsAWaitAndReachesTheLog() throws Exception {
        AtomicInteger logRequests = new AtomicInteger();
        Expediter expediter = new Expediter(logRequests::incrementAndGet);
        FutureTask<Boolean> reader = new FutureTask<>(() -> {
            expediter.await(Duration.ofHours(1));
            return true;
        });
        Thread thread = new Thread(reader);
        thread.start();
        while (thread.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }

        expediter.request();

        assertThat(reader.get(1, TimeUnit.MINUTES)).isTrue();
        assertThat(logRequests).hasValue(1);
    }
}
