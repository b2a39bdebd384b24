package io.shareddb.api.admin.monitor;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the metrics of the last day in memory. The resolution is 5 seconds for the last hour and one minute for the
 * whole day. Thread-safe.
 */
public final class MetricsHistory {
    private final List<Tier> tiers = List.of(new Tier(5, 720), new Tier(60, 1440));

    /** The response to {@code GET /v1/metrics}, without its markers. Unknown values are null. */
    public record Series(List<Long> times, Map<String, List<@Nullable Double>> series) {}

    synchronized void add(long epochSecond, Map<String, Double> samples) {
        tiers.forEach(tier -> tier.add(epochSecond, samples));
    }

    /**
     * Returns the data points of the last {@code seconds} seconds.
     *
     * @param now the current time in seconds since the Unix epoch
     * @param peerPoints another node's data points by time, which fill the gaps in this node's history
     */
    public synchronized Series last(long now, long seconds, Map<Long, Map<String, Double>> peerPoints) {
        Tier tier = tier(seconds);
        TreeMap<Long, Map<String, Double>> points = new TreeMap<>(peerPoints);
        points.putAll(tier.points());
        Map<Long, Map<String, Double>> inRange = points.tailMap(now - seconds, false);
        Set<String> names = new TreeSet<>();
        inRange.values().forEach(point -> names.addAll(point.keySet()));
        Map<String, List<@Nullable Double>> series = new LinkedHashMap<>();
        for (String name : names) {
            List<@Nullable Double> values = new ArrayList<>();
            inRange.values().forEach(point -> values.add(point.get(name)));
            series.put(name, values);
        }
        return new Series(new ArrayList<>(inRange.keySet()), series);
    }

    /**
     * Returns the time of the oldest data point, in seconds since the Unix epoch. Only the resolution that serves a
     * range of {@code seconds} is considered. Returns {@link Long#MAX_VALUE} if there is no data point.
     */
    public synchronized long oldestSecond(long seconds) {
        Map<Long, Map<String, Double>> points = tier(seconds).points();
        return points.isEmpty() ? Long.MAX_VALUE : points.keySet().iterator().next();
    }

    private Tier tier(long seconds) {
        return seconds <= 3600 ? tiers.get(0) : tiers.get(1);
    }

    /** Averages samples over intervals of a fixed length. */
    private static final class Tier {
        private final int stepSeconds;
        private final int maxPoints;
        private final TreeMap<Long, Map<String, Double>> points = new TreeMap<>();
        private final Map<String, Double> sums = new LinkedHashMap<>();
        private final Map<String, Integer> counts = new LinkedHashMap<>();
        private long intervalEnd;

        Tier(int stepSeconds, int maxPoints) {
            this.stepSeconds = stepSeconds;
            this.maxPoints = maxPoints;
        }

        void add(long epochSecond, Map<String, Double> samples) {
            long sampleIntervalEnd = epochSecond / stepSeconds * stepSeconds + stepSeconds;
            if (sampleIntervalEnd != intervalEnd) {
                finishInterval();
                intervalEnd = sampleIntervalEnd;
            }
            samples.forEach((name, value) -> {
                sums.merge(name, value, Double::sum);
                counts.merge(name, 1, Integer::sum);
            });
        }

        private void finishInterval() {
            if (!sums.isEmpty()) {
                Map<String, Double> point = new LinkedHashMap<>();
                sums.forEach((name, sum) ->
                        point.put(name, Math.round(sum / counts.getOrDefault(name, 1) * 100) / 100.0));
                points.put(intervalEnd, point);
                if (points.size() > maxPoints) {
                    points.pollFirstEntry();
                }
            }
            sums.clear();
            counts.clear();
        }

        Map<Long, Map<String, Double>> points() {
            return points;
        }
    }
}
