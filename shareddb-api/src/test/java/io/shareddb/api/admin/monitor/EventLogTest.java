package io.shareddb.api.admin.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EventLogTest {
    private static final Clock NOON = Clock.fixed(Instant.parse("2026-12-21T12:00:00Z"), ZoneOffset.UTC);

    @TempDir
    Path directory;

    private EventLog open(String node) {
        return new EventLog(Optional.of(directory.resolve(node)), Runnable::run, NOON, node);
    }

    private static ClusterEvent addEvent(EventLog log, String text) {
        ClusterEvent event = new ClusterEvent(
                log.nextId(), NOON.instant().toString(), "node", "info", "node1", null, text, "", null);
        log.add(event);
        return event;
    }

    private static List<String> texts(List<ClusterEvent> events) {
        return events.stream().map(ClusterEvent::text).toList();
    }

    @Test
    void eventOfAClockThatWasAheadDoesNotStayTheNewest() {
        addEvent(
                new EventLog(
                        Optional.of(directory.resolve("a")),
                        Runnable::run,
                        Clock.offset(NOON, Duration.ofDays(9)),
                        "a"),
                "old");
        EventLog log = open("a");
        addEvent(log, "new");

        assertThat(texts(log.newest(1, event -> true))).containsExactly("new");
    }

    @Test
    void eventsSurviveARestartAndAHalfWrittenLine() throws Exception {
        EventLog log = open("a");
        addEvent(log, "first");
        addEvent(log, "second");
        Files.writeString(directory.resolve("a"), "{\"id\": \"17", StandardOpenOption.APPEND);
        EventLog reopened = open("a");
        assertThat(texts(reopened.newest(10, event -> true))).containsExactly("second", "first");
    }

    @Test
    void eventAfterAHalfWrittenLineSurvivesARestart() throws Exception {
        addEvent(open("a"), "first");
        byte[] endsWithinACharacter = {'{', '"', (byte) 0xc3};
        Files.write(directory.resolve("a"), endsWithinACharacter, StandardOpenOption.APPEND);
        addEvent(new EventLog(Optional.of(directory.resolve("a")), Runnable::run, NOON, "b"), "second");
        assertThat(texts(open("a").after(""))).containsExactly("first", "second");
    }

    @Test
    void eventsAreAvailableBeforeTheDiskHasThem() {
        List<Runnable> pendingWrites = new ArrayList<>();
        EventLog log = new EventLog(Optional.of(directory.resolve("a")), pendingWrites::add, NOON, "a");
        addEvent(log, "first");

        assertThat(texts(log.after(""))).containsExactly("first");
        assertThat(directory.resolve("a")).doesNotExist();

        pendingWrites.forEach(Runnable::run);
        assertThat(texts(open("a").after(""))).containsExactly("first");
    }

    @Test
    void fileStaysBoundedAndKeepsTheNewest() throws Exception {
        EventLog log = open("a");
        for (int i = 0; i < 2500; i++) {
            addEvent(log, "event " + i);
        }
        assertThat(Files.readAllLines(directory.resolve("a"))).hasSizeLessThanOrEqualTo(2000);
        assertThat(texts(open("a").newest(2, event -> true))).containsExactly("event 2499", "event 2498");
    }

    @Test
    void clientResumesAfterItsLastEventOnAnyNode() {
        EventLog logA = open("a");
        EventLog logB = open("b");
        List<String> received = new ArrayList<>();
        logB.addListener(event -> received.add(event.text()));
        ClusterEvent first = addEvent(logA, "first");
        ClusterEvent second = addEvent(logA, "second");
        logB.add(second);
        logB.add(first); // Nodes can receive events in different orders.
        logB.add(first);
        assertThat(received).containsExactly("second", "first");
        assertThat(texts(logA.after(first.id()))).containsExactly("second");
        assertThat(logA.after(second.id())).isEmpty();
        assertThat(texts(logB.after(second.id()))).containsExactly("first");
        String unknown = NOON.millis() + 5 + "-c";
        assertThat(texts(logA.after(unknown))).containsExactly("first", "second");
        assertThat(logA.after(NOON.millis() + 60_000 + "-c")).isEmpty();
    }

    @Test
    void lastSelfCheckResultIsNeverEvicted() {
        EventLog log = open("a");
        log.add(new ClusterEvent(
                log.nextId(), NOON.instant().toString(), ClusterEvent.CHECK, "error", null, null, "differ", "", null));
        for (int i = 0; i < 1100; i++) {
            addEvent(log, "event " + i);
        }
        assertThat(texts(log.newest(1, ClusterEvent::isConclusiveCheck))).containsExactly("differ");
    }
}
