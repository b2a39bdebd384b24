package io.shareddb.protocol.handshake;

import io.shareddb.protocol.auth.Nonce;
import io.shareddb.protocol.capability.Capabilities;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;

/**
 * A client's login, either in progress or completed.
 *
 * @param login the login packet as the client sent it
 * @param capabilities the negotiated capabilities, which both sides support
 * @param peer the client's address
 * @param encrypted whether the connection uses TLS
 * @param passwordGiven whether the client's last response was based on a non-empty password, correct or not
 * @param nonce the nonce to which the client last responded
 */
public record LoginAttempt(
        LoginPacket login,
        Capabilities capabilities,
        SocketAddress peer,
        boolean encrypted,
        boolean passwordGiven,
        Nonce nonce) {
    LoginAttempt withPasswordGiven(boolean given) {
        return new LoginAttempt(login, capabilities, peer, encrypted, given, nonce);
    }

    LoginAttempt withNonce(Nonce newNonce) {
        return new LoginAttempt(login, capabilities, peer, encrypted, passwordGiven, newNonce);
    }

    public String user() {
        return login.user();
    }

    /** Returns the client's host as it appears in error messages and account names: an address without a port. */
    public String host() {
        if (peer instanceof InetSocketAddress socket) {
            InetAddress address = socket.getAddress();
            return address == null ? socket.getHostString() : address.getHostAddress();
        }
        return "localhost";
    }
}
