package io.shareddb.protocol.handshake;

import io.netty.channel.Channel;
import io.shareddb.protocol.auth.Credential;
import io.shareddb.protocol.auth.LoginSecret;
import io.shareddb.protocol.capability.ServerStatus;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Decides which clients may log in to a server.
 *
 * <p>Implementations must be thread-safe and must not block, because they are called on event loops. The returned
 * stages may complete on any thread.
 */
public interface Authenticator {
    /**
     * Looks up the credential against which the password of {@code attempt} is verified.
     *
     * @return the credential, or empty if the account does not exist. In that case the handshake continues and fails as
     *     it does for a wrong password. If the stage fails with a {@link io.shareddb.protocol.packet.SqlException}, the
     *     client receives that error
     */
    CompletionStage<Optional<Credential>> credential(LoginAttempt attempt);

    /**
     * Decides when the client may learn whether its password was {@code correct}, in order to limit password guessing.
     * If the stage fails, the client receives an error that does not depend on the password.
     */
    default CompletionStage<?> awaitVerdict(LoginAttempt attempt, boolean correct) {
        return CompletableFuture.completedFuture(correct);
    }

    /**
     * Completes a login whose password was correct. This is the last chance to reject the client. It is also the place
     * to prepare the session, for example to select its database, before the client receives the OK.
     *
     * @param presentedSecret the secret that the client presented; empty if the login only proved that the password was
     *     correct
     * @return the response to the client; fails with {@link io.shareddb.protocol.packet.SqlException} to reject the
     *     login
     */
    default CompletionStage<OkPacket> accept(LoginAttempt attempt, Optional<LoginSecret> presentedSecret) {
        return CompletableFuture.completedFuture(OkPacket.of(ServerStatus.AUTOCOMMIT));
    }

    /**
     * Rejects a login whose password was wrong or whose account does not exist.
     *
     * @return the response to the client
     */
    default CompletionStage<ErrPacket> reject(LoginAttempt attempt) {
        return CompletableFuture.completedFuture(accessDenied(attempt));
    }

    /** Returns error 1045 with the message that MySQL and MariaDB use. */
    static ErrPacket accessDenied(LoginAttempt attempt) {
        return new ErrPacket(
                1045,
                "28000",
                "Access denied for user '" + attempt.user() + "'@'" + attempt.host() + "' (using password: "
                        + (attempt.passwordGiven() ? "YES" : "NO") + ")");
    }

    /** Returns the address for {@link LoginAttempt#peer}. A server behind a load balancer can override it. */
    default SocketAddress clientAddress(Channel channel) {
        return channel.remoteAddress();
    }
}
