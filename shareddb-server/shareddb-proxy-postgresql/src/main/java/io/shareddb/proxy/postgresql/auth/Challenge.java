package io.shareddb.proxy.postgresql.auth;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.postgresql.wire.MalformedMessageException;

/** The server's side of one authentication exchange. Buffers stay the caller's. Not thread-safe. */
public interface Challenge {
    /** The result of one answer. */
    enum Verdict {
        CONTINUE,
        ACCEPTED,
        DENIED
    }

    /** Appends the first authentication request. */
    void start(ByteBuf out);

    /**
     * Checks the body of the client's answer, and appends the reply if there is one.
     *
     * @throws MalformedMessageException if the answer is invalid
     */
    Verdict onAnswer(ByteBuf body, ByteBuf out);
}
