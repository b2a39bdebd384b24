package io.shareddb.protocol.auth;

import io.shareddb.protocol.wire.Bytes;
import java.util.Optional;

/** The client side of one authentication method, for one nonce. Event loop only. */
public interface ClientExchange {
    /** Returns the method's name on the wire. */
    String method();

    /** Returns the response to the nonce. */
    Bytes initialResponse();

    /**
     * Handles one {@code AuthMoreData} packet.
     *
     * @return the response to send, or empty to wait for the server's next packet
     * @throws AuthenticationException if the exchange cannot continue
     */
    Optional<Bytes> onMoreData(Bytes data);

    /**
     * Creates the client side of {@code method}.
     *
     * @param encrypted whether the connection uses TLS, so that the password itself may be sent
     * @param requestPublicKey whether the client may request the server's key on a connection without TLS. A man in the
     *     middle could then substitute another key and read the password.
     * @return empty if the method is unknown or cannot use {@code secret}
     */
    static Optional<ClientExchange> of(
            String method, LoginSecret secret, Nonce nonce, boolean encrypted, boolean requestPublicKey) {
        if (method.equals(NativePassword.NAME)) {
            return Optional.of(new NativePasswordClient(secret, nonce));
        }
        return method.equals(CachingSha2Password.NAME) && secret instanceof LoginSecret.Password password
                ? Optional.of(new CachingSha2Client(password.text(), nonce, encrypted, requestPublicKey))
                : Optional.empty();
    }
}
