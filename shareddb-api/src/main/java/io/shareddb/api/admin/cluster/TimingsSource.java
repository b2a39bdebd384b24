package io.shareddb.api.admin.cluster;

import java.util.Map;
import org.HdrHistogram.Histogram;

/** Supplies the latencies of the stages of a commit. Thread-safe. */
@FunctionalInterface
public interface TimingsSource {
    /**
     * Returns copies of the histograms recorded since the node started, in microseconds and in the order of the stages.
     *
     * @return the histograms by name; the names never change and consist of {@code a-z}, {@code 0-9} and {@code _}
     */
    Map<String, Histogram> timings();
}
