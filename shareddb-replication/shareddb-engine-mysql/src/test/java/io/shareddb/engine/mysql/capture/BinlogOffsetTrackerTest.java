package io.shareddb.engine.mysql.capture;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.mysql.capture.CaptureStream.BinlogOffsetTracker;
import io.shareddb.protocol.binlog.EventHeader;
import org.junit.jupiter.api.Test;

class BinlogOffsetTrackerTest {
    private final BinlogOffsetTracker tracker = new BinlogOffsetTracker();

    private static EventHeader event(long length, long nextPosition) {
        return new EventHeader(1, 2, 1, length, nextPosition, 0);
    }

    private void assertOffset(long expected) {
        assertThat(tracker.coordinates()).isEqualTo(new BinlogCoordinates("bin.000001", expected));
    }

    @Test
    void addsLengthsIfEventsReportNoPosition() {
        tracker.rotate("bin.000001", 4);
        tracker.advance(event(100, 0));
        tracker.advance(event(31, 0));
        assertOffset(135);
        tracker.advance(event(40, 175));
        assertOffset(175);
    }

    @Test
    void usesPositionsReportedByEvents() {
        tracker.rotate("bin.000001", 4);
        // After the format description, the engine skips events that were already captured.
        tracker.advance(event(250, 0));
        tracker.correct(event(43, 1_000_000));
        assertOffset(1_000_000);
        tracker.advance(event(10, 3_900_000_000L));
        assertOffset(3_900_000_000L);
    }

    @Test
    void countsBeyondFourGigabytes() {
        tracker.rotate("bin.000001", 4);
        tracker.correct(event(43, 4_000_000_000L));
        tracker.advance(event(500_000_000, 4_500_000_000L & 0xffff_ffffL));
        assertOffset(4_500_000_000L);
        tracker.advance(event(100, 0));
        tracker.advance(event(100, 4_500_000_200L & 0xffff_ffffL));
        assertOffset(4_500_000_200L);
    }
}
