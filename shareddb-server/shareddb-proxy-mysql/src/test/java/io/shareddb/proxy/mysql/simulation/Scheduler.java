package io.shareddb.proxy.mysql.simulation;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.MockTicker;
import io.netty.util.concurrent.Ticker;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the events of a simulation on the test's thread. The events of one {@link Lane} keep their order, and the
 * lanes and the event loop take turns. Time passes only while no event can run.
 */
final class Scheduler {
    private static final int MAX_STEPS = 200_000;

    /** A slow lane takes part in one of this many choices, and whenever no other lane has an event. */
    private static final int SLOWNESS = 30;

    private final MockTicker ticker = Ticker.newMockTicker();
    private final EmbeddedChannel loopOwner =
            EmbeddedChannel.builder().ticker(ticker).build();
    private final UnpooledByteBufAllocator allocator =
            new UnpooledByteBufAllocator(/* preferDirect= */ false, /* disableLeakDetector= */ true);
    private final List<Lane> lanes = new ArrayList<>();
    private final List<Supplier<String>> trace = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private @Nullable Random shuffle; // Null while the oldest event runs first.
    private long postedEvents;
    private int steps;

    private record Event(long number, Supplier<String> description, BooleanSupplier ready, Runnable action) {}

    /** A sequence of events, such as the packets in one direction of a connection. */
    final class Lane {
        private final String name;
        private final Queue<Event> events = new ArrayDeque<>();
        private int pauses;
        private boolean slow;

        private Lane(String name) {
            this.name = name;
        }

        void post(String description, Runnable action) {
            post(() -> description, () -> true, action);
        }

        /** Adds an event that waits until it is {@code ready}. */
        void post(Supplier<String> description, BooleanSupplier ready, Runnable action) {
            events.add(new Event(postedEvents++, description, ready, action));
        }

        void pause() {
            pauses++;
        }

        void resume() {
            pauses--;
        }

        /** Makes a shuffled schedule prefer the other lanes. No time passes, so no timer ends the lag. */
        void slowDown() {
            slow = true;
        }

        void clear() {
            events.clear();
        }

        boolean isEmpty() {
            return events.isEmpty();
        }

        private boolean isReady() {
            return pauses == 0 && !events.isEmpty() && events.element().ready().getAsBoolean();
        }

        private void runNext() {
            Event event = events.remove();
            record(() -> name + ": " + event.description().get());
            event.action().run();
        }

        @Override
        public String toString() {
            return name;
        }
    }

    Lane newLane(String name) {
        Lane lane = new Lane(name);
        lanes.add(lane);
        return lane;
    }

    /** Returns an executor whose tasks are the events of a new lane. */
    ScheduledThreadPoolExecutor newExecutor(String name) {
        Lane lane = newLane(name);
        return new ScheduledThreadPoolExecutor(1) {
            @Override
            public @Nullable ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
                if (delay == 0) {
                    lane.post("task", task);
                } else {
                    after(Duration.ofNanos(unit.toNanos(delay)), task);
                }
                return null;
            }
        };
    }

    EventLoop loop() {
        return loopOwner.eventLoop();
    }

    ByteBufAllocator allocator() {
        return allocator;
    }

    long nanoTime() {
        return ticker.nanoTime();
    }

    void after(Duration delay, Runnable action) {
        var _ = loop().schedule(() -> loop().execute(action), delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Lets {@code random} choose among the events that can run. */
    void shuffle(Random random) {
        shuffle = random;
    }

    /** Returns the lanes that have an event which could run now. */
    List<Lane> readyLanes() {
        return lanes.stream().filter(Lane::isReady).toList();
    }

    private List<Lane> candidateLanes() {
        List<Lane> ready = readyLanes();
        if (shuffle == null || shuffle.nextInt(SLOWNESS) == 0) {
            return ready;
        }
        List<Lane> fast = ready.stream().filter(lane -> !lane.slow).toList();
        return fast.isEmpty() && !loopOwner.hasPendingTasks() ? ready : fast;
    }

    /** Runs one event, or the tasks of the event loop. Returns false if neither can run at this time. */
    boolean step() {
        if (++steps > MAX_STEPS) {
            throw new AssertionError("the simulation does not come to rest");
        }
        List<Lane> ready = candidateLanes();
        if (loopOwner.hasPendingTasks() && (ready.isEmpty() || shuffle == null || shuffle.nextInt(3) > 0)) {
            loopOwner.runPendingTasks();
            loopOwner.checkException();
        } else if (ready.isEmpty()) {
            return false;
        } else if (shuffle == null) {
            ready.stream()
                    .min(Comparator.comparingLong(lane -> lane.events.element().number()))
                    .orElseThrow()
                    .runNext();
        } else {
            ready.get(shuffle.nextInt(ready.size())).runNext();
        }
        return true;
    }

    /** Runs one step, or else advances the time to the next timer that is due by {@code limitNanos}. */
    boolean stepOrWait(long limitNanos) {
        if (step()) {
            return true;
        }
        long delayNanos = loopOwner.runScheduledPendingTasks();
        if (delayNanos < 0 || nanoTime() + delayNanos > limitNanos) {
            return false;
        }
        ticker.advance(delayNanos, TimeUnit.NANOSECONDS);
        return true;
    }

    /** Runs all events and timers of the next {@code duration}. */
    void advance(Duration duration) {
        long limitNanos = nanoTime() + duration.toNanos();
        boolean progressed = true;
        while (progressed) {
            progressed = stepOrWait(limitNanos);
        }
        ticker.advance(limitNanos - nanoTime(), TimeUnit.NANOSECONDS);
    }

    boolean hasTimer() {
        return loopOwner.runScheduledPendingTasks() >= 0;
    }

    long allocatedBytes() {
        return allocator.metric().usedHeapMemory() + allocator.metric().usedDirectMemory();
    }

    /** Adds a line to the trace. Its text is computed only if the trace is read. */
    void record(Supplier<String> line) {
        long millis = TimeUnit.NANOSECONDS.toMillis(nanoTime());
        trace.add(() -> millis + " ms  " + line.get());
    }

    List<String> trace() {
        return trace.stream().map(Supplier::get).toList();
    }

    /** Records a violation unless {@code condition} holds. An exception could be swallowed by the proxy. */
    void require(boolean condition, Supplier<String> violation) {
        if (!condition) {
            violations.add(violation.get());
            record(() -> "VIOLATION");
        }
    }

    List<String> violations() {
        return violations;
    }
}
