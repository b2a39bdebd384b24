package io.shareddb.protocol.relay;

import io.shareddb.protocol.packet.ErrPacket;

/** The errors for a client whose packets cannot be decoded. The connection is closed after each of them. */
public final class ProtocolErrors {
    private ProtocolErrors() {}

    /** Returns error 1835, for a payload that the protocol does not allow at this point. */
    public static ErrPacket malformed(String detail) {
        return new ErrPacket(1835, "HY000", "Malformed communication packet: " + detail);
    }

    /** Returns error 1156, for a command that does not start with sequence number 0. */
    public static ErrPacket outOfOrder(int sequence) {
        return new ErrPacket(1156, "08S01", "Got packets out of order: sequence number " + sequence + " (expected: 0)");
    }

    /** Returns error 1153, for a payload that exceeds {@code maxPayloadBytes}. */
    public static ErrPacket tooLarge(long maxPayloadBytes) {
        return new ErrPacket(
                1153, "08S01", "Got a packet bigger than the proxy's limit of " + maxPayloadBytes + " bytes");
    }
}
