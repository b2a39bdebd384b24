package io.shareddb.api.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.history.search.TransactionHistory;
import io.shareddb.log.history.Fragment;
import io.shareddb.log.history.HistoryFixture;
import io.shareddb.testing.Seed;
import io.shareddb.testing.Tags;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the search for the state at a time, in logs whose leaders had wrong clocks. Times are in seconds. */
class RestoreTimeTest {
    private final HistoryFixture log;
    private final List<Long> times = new ArrayList<>();

    RestoreTimeTest(@TempDir Path directory) {
        log = new HistoryFixture(directory);
        log.openEpoch(1, "");
    }

    @AfterEach
    void closeLog() {
        log.history.close();
    }

    @Test
    void commitWithAClockAheadMakesOnlyTheOverlapAmbiguous() throws Exception {
        commit(10, 20, 500, 40, 50, 600, 700);

        assertThat(statesAt(5)).containsExactly(-1L);
        assertThat(statesAt(15)).containsExactly(1L);
        assertThat(statesAt(35)).containsExactly(2L, 3L);
        assertThat(statesAt(45)).containsExactly(2L, 4L);
        assertThat(statesAt(650)).containsExactly(6L);
    }

    @Test
    void commitWithAClockBehindIsNotTakenForAnEarlyOne() throws Exception {
        commit(100, 10, 200);

        assertThat(statesAt(150)).containsExactly(1L, 2L);
        assertThat(statesAt(200)).containsExactly(3L);
    }

    @Test
    void lastCommitInTheFutureMayPrecedeTheTime() throws Exception {
        commit(100, 100_000_000_000L);

        assertThat(statesAt(150)).containsExactly(1L, 2L);
    }

    @Test
    void smallSkewIsNotAmbiguous() throws Exception {
        commit(10, 22, 20, 21, 23);

        assertThat(statesAt(21)).containsExactly(1L);
        assertThat(statesAt(22)).containsExactly(4L);
    }

    @Test
    @Tag(Tags.RANDOM)
    void checkpointsHideNoStep() throws Exception {
        Random random = new Random(Seed.of(1));
        long error = 0;
        for (long second = 10_000; second < 50_000; second += 10) {
            if (random.nextInt(error == 0 ? 600 : 5) == 0) {
                error = error == 0 ? 10L * random.nextInt(-400, 400) : 0;
            }
            commit(second + error);
        }
        for (int i = 0; i < 100; i++) {
            long time = random.nextLong(15_000, 45_000);
            int seq = (int) times.stream().takeWhile(other -> other <= time).count();
            boolean ordered = times.get(seq - 1).equals(Collections.max(times.subList(0, seq)))
                    && times.get(seq).equals(Collections.min(times.subList(seq, times.size())));
            Set<Long> states = statesAt(time);
            assertThat(states).contains((long) seq);
            assertThat(states.size() == 1).as("%s at %d", states, time).isEqualTo(ordered);
        }
    }

    private void commit(long... seconds) {
        for (long second : seconds) {
            times.add(second);
            log.appendBatch(
                    1,
                    times.size(),
                    new Fragment(true, true, "a-" + times.size(), second * 1000, ByteBuffer.allocate(1)));
        }
    }

    private Set<Long> statesAt(long second) throws InterruptedException {
        return TransactionHistory.statesAt(log.history, second * 1000);
    }
}
