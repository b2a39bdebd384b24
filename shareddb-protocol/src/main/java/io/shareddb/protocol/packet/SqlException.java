package io.shareddb.protocol.packet;

/** Signals that a server responded with an error packet. */
public final class SqlException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The error that the server sent. */
    private final transient ErrPacket error;

    public SqlException(ErrPacket error) {
        super(error.number() + (error.sqlState() == null ? "" : " (" + error.sqlState() + ")") + ": "
                + error.message());
        this.error = error;
    }

    /** Returns the error packet as it was transmitted. */
    public ErrPacket error() {
        return error;
    }
}
