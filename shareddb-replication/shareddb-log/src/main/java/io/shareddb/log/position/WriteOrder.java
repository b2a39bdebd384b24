package io.shareddb.log.position;

/** The place of a write in an engine's own replication. Within a term, the counter grows even if a clock goes back. */
public record WriteOrder(long term, long counter) {
    /** Precedes all writes, and stands for every position of an engine that does not replicate by itself. */
    public static final WriteOrder NONE = new WriteOrder(0, 0);

    public boolean isAfter(WriteOrder other) {
        return term == other.term ? Long.compareUnsigned(counter, other.counter) > 0 : term > other.term;
    }
}
