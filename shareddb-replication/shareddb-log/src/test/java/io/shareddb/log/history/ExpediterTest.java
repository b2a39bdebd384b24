package io.shareddb.log.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.log.ReadDemand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ExpediterTest {
    @Test
    void mostUrgentDemandSetsTheIntervalAndReachesTheLog() {
        List<ReadDemand> logRequests = new ArrayList<>();
        Expediter expediter = new Expediter(logRequests::add);
        assertThat(expediter.batchInterval()).isEqualTo(ReadDemand.STANDBY_INTERVAL);

        expediter.request(ReadDemand.READING);
        assertThat(expediter.batchInterval()).isEqualTo(ReadDemand.READING.batchInterval());

        expediter.request(ReadDemand.WAITING);
        assertThat(expediter.batchInterval()).isLessThanOrEqualTo(ReadDemand.READING.batchInterval());
        assertThat(logRequests).containsExactly(ReadDemand.READING, ReadDemand.WAITING);
    }

    @Test
    @Timeout(60)
    void waitIsLimitedToTheBatchInterval() throws InterruptedException {
        new Expediter(demand -> {}).await(Duration.ofHours(1));
    }
}
