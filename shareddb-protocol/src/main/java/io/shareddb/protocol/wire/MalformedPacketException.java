package io.shareddb.protocol.wire;

import io.netty.handler.codec.DecoderException;

/**
 * Signals that the peer violated the protocol. The stream cannot be resynchronized, so the connection must be closed,
 * after an error packet if the protocol allows one.
 */
public final class MalformedPacketException extends DecoderException {
    private static final long serialVersionUID = 1L;

    /** The type of violation, which a server maps to an error number. */
    public enum Reason {
        /** A field extends beyond its packet or has an invalid value. MySQL reports error 1835. */
        INVALID,
        /** The payload exceeds the size limit. MySQL reports error 1153. */
        TOO_LARGE,
        /** The sequence number is wrong. MySQL reports error 1156. */
        OUT_OF_ORDER
    }

    private final Reason reason;

    public MalformedPacketException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    public MalformedPacketException(String message) {
        this(Reason.INVALID, message);
    }

    public Reason reason() {
        return reason;
    }
}
