package io.shareddb.protocol.wire;

/**
 * Numbers the packets of one exchange, counting both directions, modulo 256. Event loop only.
 *
 * <p>The decoder and the encoder of a connection share one counter. A client resets it before it sends a command, and a
 * server before it reads one. In a semi-synchronous binlog dump, the engine restarts at 1 after each event that
 * requests an acknowledgement; see {@link #set}.
 */
public final class SequenceCounter {
    private int next;

    /** Creates a counter whose next packet has number 0. */
    public SequenceCounter() {}

    /** Starts a new exchange: the next packet has number 0. */
    public void reset() {
        next = 0;
    }

    /** Sets the number of the next packet, 0 to 255. */
    public void set(int value) {
        next = value & 0xff;
    }

    /** Returns the number of the next packet, 0 to 255, without advancing the counter. */
    public int peek() {
        return next;
    }

    /** Returns the number of the next packet, 0 to 255, and advances the counter. */
    public int next() {
        int value = next;
        next = (value + 1) & 0xff;
        return value;
    }

    /**
     * Checks that {@code received} is the next number, without advancing the counter.
     *
     * @throws MalformedPacketException with {@link MalformedPacketException.Reason#OUT_OF_ORDER} if the number differs
     */
    public void check(int received) {
        if (received != next) {
            throw new MalformedPacketException(
                    MalformedPacketException.Reason.OUT_OF_ORDER,
                    "packet out of order: sequence number " + received + " (expected: " + next + ")");
        }
    }
}
