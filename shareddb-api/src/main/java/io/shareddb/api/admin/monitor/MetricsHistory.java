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
 * The figures of the last day in memory: the last hour in steps of 5 s, everything in steps of a minute. Thread-safe.
 */
public final class MetricsHistory {
    private final List<Tier> tiers = List.of(new Tier(5, 720), new Tier(60, 1440));

    /** {@code GET /v1/metrics} without its markers; what is not known is null. */
    public record Series(List<Long> times, Map<String, List<@Nullable Double>> series) {}

    synchronized void add(long second, Map<String, Double> figures) {
        tiers.forEach(tier -> tier.add(second, figures));
    }

    /**
     * The last {@code seconds}.
     *
     * @param other what another node has, for times of which this one knows nothing; by time
     */
    public synchronized Series last(long now, long seconds, Map<Long, Map<String, Double>> other) {
        Tier tier = tier(seconds);
        TreeMap<Long, Map<String, Double>> points = new TreeMap<>(other);
        points.putAll(tier.points());
        Map<Long, Map<String, Double>> wanted = points.tailMap(now - seconds, false);
        Set<String> names = new TreeSet<>();
        wanted.values().forEach(point -> names.addAll(point.keySet()));
        Map<String, List<@Nullable Double>> series = new LinkedHashMap<>();
        for (String name : names) {
            List<@Nullable Double> values = new ArrayList<>();
            wanted.values().forEach(point -> values.add(point.get(name)));
            series.put(name, values);
        }
        return new Series(new ArrayList<>(wanted.keySet()), series);
    }

    /** The first second of which this node knows something in that range; {@link Long#MAX_VALUE} for none. */
    public synchronized long since(long seconds) {
        Map<Long, Map<String, Double>> points = tier(seconds).points();
        return points.isEmpty() ? Long.MAX_VALUE : points.keySet().iterator().next();
    }

    private Tier tier(long seconds) {
        return seconds <= 3600 ? tiers.get(0) : tiers.get(1);
    }

    /** Averages over steps of the same length. */
    private static final class Tier {
        private final int step;
        private final int most;
        private final TreeMap<Long, Map<String, Double>> points = new TreeMap<>();
        private final Map<String, Double> sums = new LinkedHashMap<>();
        private final Map<String, Integer> counts = new LinkedHashMap<>();
        private long end;

        Tier(int step, int most) {
            this.step = step;
            this.most = most;
        }

        void add(long second, Map<String, Double> figures) {
            long due = second / step * step + step;
            if (due != end) {
                close();
                end = due;
            }
            figures.forEach((name, value) -> {
                sums.merge(name, value, Double::sum);
                counts.merge(name, 1, Integer::sum);
            });
        }

        private void close() {
            if (!sums.isEmpty()) {
                Map<String, Double> point = new LinkedHashMap<>();
                sums.forEach(
                        (name, sum) -> point.put(name, Math.round(sum / counts.getOrDefault(name, 1) * 100) / 100.0));
                points.put(end, point);
                if (points.size() > most) {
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
