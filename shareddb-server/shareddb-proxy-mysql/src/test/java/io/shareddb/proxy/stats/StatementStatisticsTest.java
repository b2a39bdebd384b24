package io.shareddb.proxy.stats;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.proxy.mysql.sql.StatementDigest;
import io.shareddb.proxy.stats.StatementStatistics.Interval;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class StatementStatisticsTest {
    private static final StatementSample FAST = new StatementSample(100, true, false, false, 1, 0);

    private final AtomicLong clock = new AtomicLong(Duration.ofDays(20_000).toMillis());
    private final StatementStatistics statistics = new StatementStatistics(10, StatementDigest::of, clock::get);

    private void run(String sql, StatementSample sample) {
        statistics.record(statistics.counter(sql, sql, true), "shop", sample);
    }

    private Map<String, Totals> since(Duration range) {
        Map<String, Totals> all = new HashMap<>();
        for (Interval interval : statistics.since(range)) {
            interval.totals().forEach((digest, totals) -> all.merge(digest, totals, Totals::plus));
        }
        return all;
    }

    private void advanceClock(Duration time) {
        for (long minute = 0; minute < time.toMinutes(); minute++) {
            clock.addAndGet(Duration.ofMinutes(1).toMillis());
            statistics.roll();
        }
    }

    @Test
    void statementsThatDifferInTheirValuesAreCountedTogether() {
        run("SELECT a FROM t WHERE id = 1", FAST);
        run("SELECT a FROM t WHERE id = 22", new StatementSample(300, false, true, true, 0, 2));

        Totals totals = Objects.requireNonNull(since(Duration.ofHours(1)).get("SELECT a FROM t WHERE id = ?"));

        assertThat(totals.count()).isEqualTo(2);
        assertThat(totals.micros()).isEqualTo(400);
        assertThat(totals.leader()).isEqualTo(1);
        assertThat(totals.errors()).isEqualTo(1);
        assertThat(totals.fullScans()).isEqualTo(1);
        assertThat(totals.rowsSent()).isEqualTo(1);
        assertThat(totals.rowsChanged()).isEqualTo(2);
        assertThat(totals.database()).isEqualTo("shop");
    }

    @Test
    void leastUsedDigestsAreMergedWithoutLosingCounts() {
        for (int i = 0; i < 1_000; i++) {
            run("SELECT a FROM used", FAST);
            run("SELECT a FROM t" + i, FAST);
        }

        Map<String, Totals> all = since(Duration.ofHours(1));

        assertThat(all).hasSizeLessThanOrEqualTo(11);
        assertThat(Objects.requireNonNull(all.get("SELECT a FROM used")).count())
                .isEqualTo(1_000);
        assertThat(all.values().stream().mapToLong(Totals::count).sum()).isEqualTo(2_000);
    }

    @Test
    void retiredCounterCountsAsOtherStatements() {
        StatementCounter held = statistics.counter("SELECT 1", "SELECT 1", true);
        for (int i = 0; i < 100; i++) {
            run("SELECT a FROM t" + i, FAST);
        }
        assertThat(held.isRetired()).isTrue();
        statistics.record(held, "shop", FAST);
        assertThat(since(Duration.ofHours(1)).values().stream()
                        .mapToLong(Totals::count)
                        .sum())
                .isEqualTo(101);
    }

    @Test
    void oldStatementsAppearOnlyInLongRanges() {
        run("SELECT a FROM old", FAST);
        advanceClock(Duration.ofHours(3));
        run("SELECT a FROM new", FAST);

        assertThat(since(Duration.ofHours(1))).containsOnlyKeys("SELECT a FROM new");
        assertThat(since(Duration.ofDays(1))).containsOnlyKeys("SELECT a FROM old", "SELECT a FROM new");

        advanceClock(Duration.ofDays(8));
        assertThat(since(Duration.ofDays(7))).isEmpty();
        assertThat(statistics.lifetimeTotals(true).count()).isEqualTo(2);
    }

    @Test
    void bucketMidpointIsCloseToTheRecordedDuration() {
        for (long micros = 1; micros < Duration.ofMinutes(70).toMillis() * 1_000; micros += 1 + micros / 50) {
            double middle = Latencies.midpointMicros(Latencies.bucket(micros));
            assertThat(middle).isBetween(micros * 0.85, micros * 1.15 + 1);
        }
        assertThat(Latencies.bucket(Long.MAX_VALUE)).isEqualTo(Latencies.BUCKETS - 1);
        assertThat(Latencies.bucket(-1)).isZero();
    }

    @Test
    void slowestStatementsOfAnHourAreKept() {
        SlowStatements slow = statistics.slow();
        for (int i = 1; i <= 1_000; i++) {
            StatementSample sample = new StatementSample(i * 1_000L, true, false, false, 0, 0);
            slow.add(new SlowStatement(
                    clock.get(),
                    1,
                    false,
                    0,
                    "app",
                    "shop",
                    "SELECT " + i,
                    sample,
                    new SlowStatement.Waits(0, 0, 0, null, null)));
        }
        assertThat(slow.since(Duration.ofHours(1)))
                .hasSize(100)
                .allMatch(statement -> statement.sample().micros() > 900_000);
    }
}
