package io.shareddb.protocol.auth;

import io.shareddb.protocol.wire.Bytes;
import java.util.Optional;

/**
 * The server's next action in an authentication exchange.
 *
 * @param data the bytes to send first as {@code AuthMoreData}; empty to send nothing
 * @param presentedSecret the secret that the server learned from an accepted login; empty if it only learned that the
 *     password was correct
 */
public record AuthStep(Verdict verdict, Bytes data, Optional<LoginSecret> presentedSecret) {
    /** The outcome of the step. */
    public enum Verdict {
        /** The client is authenticated. The server sends an OK packet. */
        ACCEPT,
        /** The exchange continues. The server waits for the client's next response. */
        CONTINUE,
        /** The password is wrong. */
        REJECT
    }

    static final AuthStep REJECT = new AuthStep(Verdict.REJECT, Bytes.EMPTY, Optional.empty());

    static AuthStep accept(LoginSecret presentedSecret) {
        return new AuthStep(Verdict.ACCEPT, Bytes.EMPTY, Optional.of(presentedSecret));
    }

    static AuthStep challenge(Bytes data) {
        return new AuthStep(Verdict.CONTINUE, data, Optional.empty());
    }
}
