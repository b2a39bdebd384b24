package io.shareddb.api.admin.monitor;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.log.io.DurableFiles;
import io.shareddb.log.io.FailureText;
import java.io.IOException;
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
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last events of the cluster in the order in which this node heard of them, also in a file of one JSON object per
 * line, so that they survive its process. Thread-safe. A file that cannot be written costs the history alone.
 */
final class EventLog {
    private static final Logger log = LoggerFactory.getLogger(EventLog.class);
    private static final int MAX_EVENTS = 1000;

    /** Clocks of nodes differ: what may be new for a client that comes from another node is told again. */
    private static final long OTHER_ORDER_MILLIS = 10_000;

    private final Optional<Path> file;
    private final Clock clock;
    private final String author;
    private final List<ClusterEvent> events = new ArrayList<>(); // guarded by this
    private final Set<String> ids = new HashSet<>(); // guarded by this
    private final List<Consumer<ClusterEvent>> listeners = new ArrayList<>(); // guarded by this
    private long lastMillis; // guarded by this
    private int lines; // guarded by this: in the file
    private boolean writable = true; // guarded by this

    /**
     * Reads what the file has.
     *
     * @param file none: in memory alone
     * @param author ends the ids of this node's events
     */
    EventLog(Optional<Path> file, Clock clock, String author) {
        this.file = file;
        this.clock = clock;
        this.author = author;
        file.filter(Files::exists).ifPresent(this::read);
    }

    private synchronized void read(Path from) {
        try {
            for (String line : Files.readAllLines(from)) {
                lines++;
                parse(line).ifPresent(this::keep);
            }
        } catch (IOException e) {
            log.warn("cannot read the event history: {}", FailureText.of(e));
        }
    }

    private static Optional<ClusterEvent> parse(String line) {
        try {
            return Optional.of(ClusterJson.mapper().readValue(line, ClusterEvent.class));
        } catch (JsonProcessingException e) { // the end of a line was lost with the power
            return Optional.empty();
        }
    }

    private synchronized boolean keep(ClusterEvent event) {
        if (!ids.add(event.id())) {
            return false;
        }
        events.add(event);
        if (events.size() > MAX_EVENTS) {
            // Health depends on the last verdict, however old it is.
            boolean lastVerdict =
                    events.get(0).isCheckVerdict() && events.stream().skip(1).noneMatch(ClusterEvent::isCheckVerdict);
            ids.remove(events.remove(lastVerdict ? 1 : 0).id());
        }
        return true;
    }

    /** An id for an event of now. */
    synchronized String nextId() {
        lastMillis = Math.max(clock.millis(), lastMillis + 1);
        return lastMillis + "-" + author;
    }

    /** Takes what happened here or what another node tells; what is known already, or too old, changes nothing. */
    synchronized void add(ClusterEvent event) {
        boolean tooOld = events.size() == MAX_EVENTS
                && ClusterEvent.millisOf(event.id())
                        < ClusterEvent.millisOf(events.get(events.get(0).isCheckVerdict() ? 1 : 0)
                                .id());
        if (tooOld || !keep(event)) {
            return;
        }
        file.ifPresent(to -> write(to, event));
        listeners.forEach(listener -> listener.accept(event));
    }

    private synchronized void write(Path to, ClusterEvent event) {
        try {
            if (lines >= 2 * MAX_EVENTS) {
                DurableFiles.write(
                        to, events.stream().map(known -> line(known) + "\n").collect(Collectors.joining()));
                lines = events.size();
            } else {
                Files.write(to, List.of(line(event)), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
                lines++;
            }
            writable = true;
        } catch (IOException e) {
            if (writable) {
                log.warn("cannot save events to disk, keeping them in memory: {}", FailureText.of(e));
            }
            writable = false;
        }
    }

    private static String line(ClusterEvent event) {
        try {
            return ClusterJson.mapper().writeValueAsString(event);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot write " + event.id() + " as JSON", e);
        }
    }

    /** {@code listener} gets each new event, in order, while the log is locked; it must not block. */
    synchronized void addListener(Consumer<ClusterEvent> listener) {
        listeners.add(listener);
    }

    /** Has {@code reader} see what came after the event {@code id}, and nothing new meanwhile. */
    synchronized void read(String id, Consumer<List<ClusterEvent>> reader) {
        reader.accept(after(id));
    }

    /**
     * What this node has heard of after the event {@code id}, oldest first. If it does not know that one, what happened
     * since about that time; everything for an empty id.
     */
    synchronized List<ClusterEvent> after(String id) {
        for (int i = events.size() - 1; i >= 0 && ids.contains(id); i--) {
            if (events.get(i).id().equals(id)) {
                return List.copyOf(events.subList(i + 1, events.size()));
            }
        }
        long since = ClusterEvent.millisOf(id) - OTHER_ORDER_MILLIS;
        return events.stream()
                .filter(event -> ClusterEvent.millisOf(event.id()) >= since)
                .toList();
    }

    /** The last ones that happened, newest first. */
    synchronized List<ClusterEvent> newest(int limit, Predicate<ClusterEvent> wanted) {
        return events.stream()
                .filter(wanted)
                .sorted(Comparator.comparingLong((ClusterEvent event) -> ClusterEvent.millisOf(event.id()))
                        .reversed())
                .limit(limit)
                .toList();
    }
}
