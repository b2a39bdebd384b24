package io.shareddb.engine.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ProgressMeterTest {
    private final ProgressMeter meter = new ProgressMeter();

    @Test
    void tablesAreWeightedBySize() {
        meter.begin(1_000);
        meter.beginTable(1, new TableSize(10, 900));
        meter.beginTable(2, new TableSize(1_000, 100));
        meter.addRows(2, 500);
        assertThat(meter.percent()).isEqualTo(5);
        meter.addRows(1, 5);
        assertThat(meter.percent()).isEqualTo(50);
        meter.endTable(2);
        assertThat(meter.percent()).isEqualTo(55);
        meter.endTable(1);
        assertThat(meter.percent()).isEqualTo(100);
        assertThat(meter.rows()).isEqualTo(505);
    }

    @Test
    void underestimatedTableStaysBelowOneHundredPercentUntilItEnds() {
        meter.begin(100);
        meter.beginTable(1, new TableSize(10, 100));
        meter.addRows(1, 1_000);
        assertThat(meter.percent()).isEqualTo(99);
        meter.begin(100);
        assertThat(meter.percent()).isZero();
        assertThat(meter.rows()).isZero();
    }

    @Test
    void emptySnapshotReportsZeroPercent() {
        meter.begin(0);
        meter.beginTable(1, TableSize.UNKNOWN);
        meter.addRows(1, 3);
        meter.endTable(1);
        assertThat(meter.percent()).isZero();
    }
}
