package io.shareddb.cluster.storage;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.log.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures how long this node has run since it first saw each of some objects. Unlike a difference of timestamps, such
 * an age is never too high. Times are monotonic nanoseconds. Not thread-safe.
 */
public final class ObservedAges {
    private static final Logger log = LoggerFactory.getLogger(ObservedAges.class);
    private static final Duration SAVE_INTERVAL = Duration.ofMinutes(10);

    private final Path file;
    private final Map<String, Long> ages = new HashMap<>();
    private long observedNanos;
    private long savedNanos;

    /** Continues the ages in {@code file}. Without a readable file, all ages start at zero. */
    public ObservedAges(Path file, long nanos) {
        this.file = file;
        this.observedNanos = nanos;
        this.savedNanos = nanos;
        try {
            JsonNode saved = ClusterJson.mapper().readTree(file.toFile());
            saved.properties()
                    .forEach(age -> ages.put(age.getKey(), age.getValue().asLong()));
        } catch (IOException e) {
            log.debug("cannot read {}: {}", file, e.toString());
        }
    }

    /** Advances the ages, and adds the new {@code names}. If they are {@code complete}, forgets all other names. */
    public void observe(Set<String> names, boolean complete, long nanos) {
        ages.keySet().removeIf(name -> complete && !names.contains(name));
        ages.replaceAll((name, age) -> age + (nanos - observedNanos));
        names.forEach(name -> ages.putIfAbsent(name, 0L));
        observedNanos = nanos;
        if (nanos - savedNanos >= SAVE_INTERVAL.toNanos()) {
            savedNanos = nanos;
            try {
                DurableFiles.write(file, ClusterJson.mapper().writeValueAsString(ages));
            } catch (IOException e) { // Retention must also run on a full disk.
                log.warn("cannot write {}: {}", file, e.toString());
            }
        }
    }

    /** Returns the age at the last observation. */
    public Duration of(String name) {
        return Duration.ofNanos(ages.getOrDefault(name, 0L));
    }
}
