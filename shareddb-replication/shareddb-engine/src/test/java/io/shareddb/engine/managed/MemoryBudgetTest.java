package io.shareddb.engine.managed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.managed.MemoryBudget.Demand;
import io.shareddb.engine.managed.MemoryBudget.Reservation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryBudgetTest {
    private static final Demand DEMAND = new Demand(100, 32, 128);

    @ParameterizedTest
    @CsvSource({
        "512, 0.5, 128, 128",
        "1024, 0.5, 512, 256",
        "2048, 0.5, 128, 512",
        "4000, 0.5, 128, 1408",
        "65536, 0.5, 128, 32256",
        "65536, 0.25, 128, 16128"
    })
    void liveCacheFollowsTheLimit(long limit, double share, int defaultCache, long expected) {
        assertThat(MemoryBudget.sizeLiveCache(limit, share, defaultCache)).isEqualTo(expected);
    }

    @Test
    void scratchEnginesShrinkAndAreThenRefusedUntilOneEnds() {
        MemoryBudget budget = new MemoryBudget(1024, 256, 128);
        try (Reservation first = budget.reserve(DEMAND)) {
            assertThat(first.cache()).isEqualTo(128);
            assertThat(budget.reserve(DEMAND).cache()).isEqualTo(84);
            assertThat(budget.fits(DEMAND)).isFalse();
            assertThatThrownBy(() -> budget.reserve(DEMAND))
                    .hasMessageContainingAll("needs 132 MiB", "spare 0 of its 1024 MiB", "hold 412 MiB");
        }
        assertThat(budget.reserve(DEMAND).cache()).isEqualTo(128);
    }

    @Test
    void idleLiveEngineKeepsItsShareButAnExternalOneHasNone() {
        assertThat(new MemoryBudget(512, 128, 128).fits(DEMAND)).isFalse();
        assertThat(new MemoryBudget(512, 128, 0).fits(DEMAND)).isTrue();
    }

    @Test
    void unusedHeapOfALargeMachineIsNotSetAside() {
        assertThat(new MemoryBudget(16384, 4096, 12288).fits(DEMAND)).isTrue();
    }

    @Test
    void largeCacheLeavesRoomForTheNextEngine() {
        MemoryBudget budget = new MemoryBudget(16384, 4096, 7680);
        Demand large = new Demand(320, 256, 7680);
        assertThat(budget.reserve(large).cache()).isEqualTo(3936);
        assertThat(budget.reserve(large).cache()).isEqualTo(1808);
    }
}
