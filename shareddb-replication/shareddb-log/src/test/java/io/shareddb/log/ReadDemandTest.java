package io.shareddb.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReadDemandTest {
    @Test
    void batchesGrowAsDemandsExpire() {
        ReadDemand.Tracker demands = new ReadDemand.Tracker(0);
        assertThat(demands.batchInterval(0)).isEqualTo(ReadDemand.STANDBY_INTERVAL);

        demands.record(ReadDemand.READING, 0);
        demands.record(ReadDemand.WAITING, 0);

        long waitingEnds = ReadDemand.WAITING.period().toNanos();
        long readingEnds = ReadDemand.READING.period().toNanos();
        assertThat(demands.batchInterval(waitingEnds - 1)).isZero();
        assertThat(demands.batchInterval(waitingEnds)).isEqualTo(ReadDemand.READING.batchInterval());
        assertThat(demands.batchInterval(readingEnds)).isEqualTo(ReadDemand.STANDBY_INTERVAL);
    }
}
