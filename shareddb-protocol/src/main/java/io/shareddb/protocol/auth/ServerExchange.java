package io.shareddb.protocol.auth;

import io.shareddb.protocol.wire.Bytes;
import java.util.concurrent.CompletionStage;

/** The server's half of one authentication method, for one nonce. Not thread-safe: one answer after the other. */
public interface ServerExchange {
    /**
     * Judges the client's next answer; the first one is that to the nonce.
     *
     * @return completes on any thread
     */
    CompletionStage<AuthStep> onAnswer(Bytes answer);

    /**
     * The server's half of {@code method}.
     *
     * @param credential one that {@code method} can check, see {@link Credential#methods} and
     *     {@link Credential#fallbacks}
     * @param encrypted if the connection is under TLS, so that the client may send the password itself
     */
    static ServerExchange of(String method, Credential credential, Nonce nonce, boolean encrypted, AuthWorker worker) {
        if (!credential.methods().contains(method) && !credential.fallbacks().contains(method)) {
            throw new IllegalArgumentException(
                    "method: " + method + " (expected: one of " + credential.methods() + ")");
        }
        return method.equals(NativePassword.NAME)
                ? new NativePasswordServer(credential, nonce)
                : new CachingSha2Server(credential, nonce, encrypted, worker);
    }

    /**
     * Shows a client that the TLS certificate belongs to a server that knows its password. MariaDB's clients since 11.4
     * accept a self-signed certificate with this proof. To be sent only after the password was right.
     *
     * @param certificate the server's own, in DER
     * @return the info of the OK that ends the login; empty if the method has no such proof
     * @see <a href="https://mariadb.org/mission-impossible-zero-configuration-ssl/">zero-configuration TLS</a>
     */
    default String certificateProof(Bytes certificate) {
        return "";
    }
}
