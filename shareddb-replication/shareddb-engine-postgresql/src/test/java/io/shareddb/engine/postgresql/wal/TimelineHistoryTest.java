package io.shareddb.engine.postgresql.wal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TimelineHistoryTest {
    private static final TimelineHistory THIRD = new TimelineHistory(3, """
            # shareddb timeline 1-0000000a
            1\t0/1000\tno recovery target specified
            # shareddb timeline 2-0000000b

            2\t1/2000\tno recovery target specified
            """);

    @Test
    void forkBelongsToTheParent() {
        assertThat(THIRD.positionAt(0x1000)).hasToString("1-0000000a:0/1000");
        assertThat(THIRD.positionAt(0x1008)).hasToString("2-0000000b:0/1008");
        assertThat(THIRD.fork()).hasToString("2-0000000b:1/2000");
    }

    @Test
    void historyExcludesTheTailOfAnAncestor() {
        assertThat(THIRD.passesThrough(WalPosition.parse("1-0000000a:0/1000"))).isTrue();
        assertThat(THIRD.passesThrough(WalPosition.parse("1-0000000a:0/1008"))).isFalse();
    }

    @Test
    void twinTimelinesShareNoPosition() {
        TimelineHistory one = THIRD.withNewTag();
        WalPosition early = one.positionAt(2L << 32);
        WalPosition late = THIRD.withNewTag().positionAt(3L << 32);

        assertThat(late.contains(early)).isFalse();
        assertThat(early.isWithin(late)).isFalse();
        assertThat(one.passesThrough(late)).isFalse();
        assertThat(WalPosition.parse(late.text())).isEqualTo(late);
    }

    @Test
    void restoredTimelineFollowsALargerLsn() {
        assertThat(WalPosition.parse("5-0000000c:0/10").contains(WalPosition.parse("4-0000000b:F/FFFFFFF8")))
                .isTrue();
    }
}
