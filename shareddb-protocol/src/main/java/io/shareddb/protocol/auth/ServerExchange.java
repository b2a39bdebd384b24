package io.shareddb.protocol.auth;

import io.shareddb.protocol.wire.Bytes;
import java.util.concurrent.CompletionStage;

/** The server side of one authentication method, for one nonce. Not thread-safe: pass one response at a time. */
public interface ServerExchange {
    /**
     * Verifies the client's next response. The first one is the response to the nonce.
     *
     * @return the next step; may complete on any thread
     */
    CompletionStage<AuthStep> onResponse(Bytes response);

    /**
     * Creates the server side of {@code method}.
     *
     * @param credential a credential that {@code method} can verify, see {@link Credential#methods} and
     *     {@link Credential#fallbackMethods}
     * @param encrypted whether the connection uses TLS, so that the client may send the password itself
     */
    static ServerExchange of(String method, Credential credential, Nonce nonce, boolean encrypted, AuthWorker worker) {
        if (!credential.methods().contains(method)
                && !credential.fallbackMethods().contains(method)) {
            throw new IllegalArgumentException(
                    "method: " + method + " (expected: one of " + credential.methods() + ")");
        }
        return method.equals(NativePassword.NAME)
                ? new NativePasswordServer(credential, nonce)
                : new CachingSha2Server(credential, nonce, encrypted, worker);
    }

    /**
     * Returns a proof that the TLS certificate belongs to a server that knows the client's password. MariaDB clients
     * since 11.4 accept a self-signed certificate with this proof. Send it only after the password has been verified.
     *
     * @param certificate the server's certificate in DER format
     * @return the info field of the OK packet that completes the login; empty if the method has no such proof
     * @see <a href="https://mariadb.org/mission-impossible-zero-configuration-ssl/">zero-configuration TLS</a>
     */
    default String certificateProof(Bytes certificate) {
        return "";
    }
}
