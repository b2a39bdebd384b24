package io.shareddb.api.admin.monitor;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.shareddb.api.admin.Json;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.log.io.DurableFiles;
import io.shareddb.log.io.FailureText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the most recent cluster events, in the order in which this node received them. The events are also written to a
 * file, one JSON object per line, so that they survive a restart. If the file cannot be written, the events are only
 * kept in memory. No caller waits for the file, so the status stays available while the disk hangs. Thread-safe.
 */
final class EventLog {
    private static final Logger log = LoggerFactory.getLogger(EventLog.class);
    static final int MAX_EVENTS = 1000;

    /**
     * Allows for clock skew between nodes. A client that switches nodes receives the events in this window again,
     * because it may have missed them.
     */
    private static final long CLOCK_SKEW_MILLIS = 10_000;

    private final Optional<Path> file;
    private final Executor writer;
    private final Clock clock;
    private final String nodeId;
    private final List<ClusterEvent> events = new ArrayList<>(); // guarded by this
    private final Set<String> ids = new HashSet<>(); // guarded by this
    private final List<Consumer<ClusterEvent>> listeners = new ArrayList<>(); // guarded by this
    private long lastMillis; // guarded by this
    private int fileLineCount; // This field and those below are confined to the writer.
    private boolean writable = true;
    private boolean mayEndInPartialLine;

    /**
     * Creates a log and loads the events from its file.
     *
     * @param file empty to keep events in memory only
     * @param writer writes the events one at a time and in order; may reject them
     * @param nodeId the suffix of the event IDs that this node generates
     */
    EventLog(Optional<Path> file, Executor writer, Clock clock, String nodeId) {
        this.writer = writer;
        this.file = file;
        this.clock = clock;
        this.nodeId = nodeId;
        file.filter(Files::exists).ifPresent(this::read);
    }

    private synchronized void read(Path path) {
        try {
            // Unlike Files.readString, this tolerates a last line that ends within a character.
            String text = new String(Files.readAllBytes(path), StandardCharsets.UTF_8);
            mayEndInPartialLine = !text.isEmpty() && !text.endsWith("\n");
            for (String line : text.lines().toList()) {
                fileLineCount++;
                parse(line).ifPresent(this::retain);
            }
        } catch (IOException e) {
            log.warn("cannot read the event history: {}", FailureText.of(e));
        }
    }

    private static Optional<ClusterEvent> parse(String line) {
        try {
            return Optional.of(ClusterJson.mapper().readValue(line, ClusterEvent.class));
        } catch (JsonProcessingException e) { // A power failure can truncate the last line.
            return Optional.empty();
        }
    }

    private synchronized boolean retain(ClusterEvent event) {
        if (!ids.add(event.id())) {
            return false;
        }
        events.add(event);
        lastMillis = Math.max(lastMillis, ClusterEvent.timestampMillis(event.id()));
        if (events.size() > MAX_EVENTS) {
            // Health depends on the last conclusive self-check, however old it is.
            boolean oldestIsLastCheck = events.get(0).isConclusiveCheck()
                    && events.stream().skip(1).noneMatch(ClusterEvent::isConclusiveCheck);
            ids.remove(events.remove(oldestIsLastCheck ? 1 : 0).id());
        }
        return true;
    }

    /** Returns a new event ID based on the current time, but after all known IDs even if a clock is wrong. */
    synchronized String nextId() {
        lastMillis = Math.max(clock.millis(), lastMillis + 1);
        return lastMillis + "-" + nodeId;
    }

    /** Adds a local event or one received from a peer. Ignores duplicates and events that are too old to retain. */
    synchronized void add(ClusterEvent event) {
        boolean tooOld = events.size() == MAX_EVENTS
                && ClusterEvent.timestampMillis(event.id())
                        < ClusterEvent.timestampMillis(events.get(events.get(0).isConclusiveCheck() ? 1 : 0)
                                .id());
        if (tooOld || !retain(event)) {
            return;
        }
        file.ifPresent(path -> writeLater(path, event));
        listeners.forEach(listener -> listener.accept(event));
    }

    private void writeLater(Path path, ClusterEvent event) {
        try {
            writer.execute(() -> write(path, event));
        } catch (RejectedExecutionException e) {
            log.debug("keeping an event only in memory: {}", event.text());
        }
    }

    private synchronized List<ClusterEvent> all() {
        return List.copyOf(events);
    }

    private void write(Path path, ClusterEvent event) {
        try {
            if (fileLineCount >= 2 * MAX_EVENTS) {
                List<ClusterEvent> all = all();
                DurableFiles.write(
                        path,
                        all.stream()
                                .map(retained -> Json.toText(retained) + "\n")
                                .collect(Collectors.joining()));
                fileLineCount = all.size();
            } else {
                String line = (mayEndInPartialLine ? "\n" : "") + Json.toText(event);
                Files.write(path, List.of(line), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
                fileLineCount++;
            }
            writable = true;
            mayEndInPartialLine = false;
        } catch (IOException e) {
            if (writable) {
                log.warn("cannot save events to disk, keeping them in memory: {}", FailureText.of(e));
            }
            writable = false;
            mayEndInPartialLine = true;
        }
    }

    /**
     * Registers a listener for new events. The listener is called in order, under the log's lock, and must not block.
     */
    synchronized void addListener(Consumer<ClusterEvent> listener) {
        listeners.add(listener);
    }

    /**
     * Passes the events after the event {@code id} to {@code reader}. No event is added until {@code reader} returns.
     */
    synchronized void read(String id, Consumer<List<ClusterEvent>> reader) {
        reader.accept(after(id));
    }

    /**
     * Returns the events that this node received after the event {@code id}, oldest first. If the ID is unknown,
     * returns the events since shortly before its timestamp. An empty ID selects all events.
     */
    synchronized List<ClusterEvent> after(String id) {
        for (int i = events.size() - 1; i >= 0 && ids.contains(id); i--) {
            if (events.get(i).id().equals(id)) {
                return List.copyOf(events.subList(i + 1, events.size()));
            }
        }
        long sinceMillis = ClusterEvent.timestampMillis(id) - CLOCK_SKEW_MILLIS;
        return events.stream()
                .filter(event -> ClusterEvent.timestampMillis(event.id()) >= sinceMillis)
                .toList();
    }

    /** Returns the latest {@code limit} events that match {@code filter}, newest first. */
    synchronized List<ClusterEvent> newest(int limit, Predicate<ClusterEvent> filter) {
        return events.stream()
                .filter(filter)
                .sorted(Comparator.comparingLong((ClusterEvent event) -> ClusterEvent.timestampMillis(event.id()))
                        .reversed())
                .limit(limit)
                .toList();
    }
}
