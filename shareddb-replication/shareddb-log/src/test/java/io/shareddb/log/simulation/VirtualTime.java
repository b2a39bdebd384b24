package io.shareddb.log.simulation;

import java.util.PriorityQueue;

/**
 * Runs events in the order of their virtual time. Events with the same time run in the order in which they were
 * scheduled.
 */
public final class VirtualTime {
    private record Event(long nanos, long sequence, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(nanos, other.nanos);
            return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
        }
    }

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private long nanos = 1_000_000_000L;
    private long sequence;

    public long nanos() {
        return nanos;
    }

    public void after(long delayNanos, Runnable action) {
        events.add(new Event(nanos + delayNanos, sequence++, action));
    }

    /**
     * Runs the next event and returns true. If no event is due by {@code untilNanos}, advances to that time and returns
     * false.
     */
    public boolean step(long untilNanos) {
        Event next = events.peek();
        if (next == null || next.nanos() > untilNanos) {
            nanos = untilNanos;
            return false;
        }
        events.remove();
        nanos = next.nanos();
        next.action().run();
        return true;
    }
}
