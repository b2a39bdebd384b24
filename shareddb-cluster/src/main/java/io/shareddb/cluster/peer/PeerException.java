package io.shareddb.cluster.peer;

/** Thrown when a request to a peer fails. */
public final class PeerException extends RuntimeException {
    /** The kind of failure. */
    public enum Reason {
        /** No response arrived in time. The peer may still have received the request. */
        UNREACHABLE,
        /** One side rejected the other, because the cluster secret or the certificate authority differs. */
        REFUSED,
        /** The peer sent an invalid response or reported an internal error. */
        FAILED
    }

    private final Reason reason;

    public PeerException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    public PeerException(Reason reason, String message, Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
