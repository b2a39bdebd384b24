package io.shareddb.protocol.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.protocol.auth.AuthStep.Verdict;
import io.shareddb.protocol.wire.Bytes;
import java.security.SecureRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CachingSha2ServerTest {
    private final AuthWorker worker = new AuthWorker(Runnable::run);
    private final Nonce nonce = Nonce.random(new SecureRandom());

    private ServerExchange exchange(String password, boolean tls) {
        return new CachingSha2Server(
                new Credential.NativeHash(NativePassword.storedHash(password)), nonce, tls, worker);
    }

    private static Verdict send(ServerExchange exchange, Bytes response) {
        return exchange.onResponse(response).toCompletableFuture().join().verdict();
    }

    private Verdict fullExchange(String password, boolean tls, Bytes response) {
        ServerExchange exchange = exchange(password, tls);
        assertThat(send(exchange, Bytes.of(new byte[32]))).isEqualTo(Verdict.CONTINUE);
        return send(exchange, response);
    }

    @Test
    void emptyPasswordMatchesNoHash() {
        assertThat(send(exchange("secret", true), Bytes.EMPTY)).isEqualTo(Verdict.REJECT);
    }

    @Test
    void passwordNeedsItsTerminator() {
        assertThat(fullExchange("secret", true, Bytes.utf8("secret\0"))).isEqualTo(Verdict.ACCEPT);
        assertThat(fullExchange("secret", true, Bytes.utf8("secret!"))).isEqualTo(Verdict.REJECT);
        assertThat(fullExchange("secret", true, Bytes.EMPTY)).isEqualTo(Verdict.REJECT);
    }

    @ParameterizedTest
    @CsvSource({"256, ACCEPT", "257, REJECT"})
    void passwordLengthIsLimited(int length, Verdict verdict) {
        String password = "x".repeat(length);

        assertThat(fullExchange(password, true, Bytes.utf8(password + "\0"))).isEqualTo(verdict);
    }

    @Test
    void clientThatHasThePublicKeyMustEncryptItsPasswordForThisLogin() {
        String key = worker.publicKey().toCompletableFuture().join().toString(UTF_8);
        Bytes current = PasswordEncryption.encrypt("secret", nonce, key);
        Bytes replayed = PasswordEncryption.encrypt("secret", Nonce.random(new SecureRandom()), key);

        assertThat(fullExchange("secret", false, current)).isEqualTo(Verdict.ACCEPT);
        assertThat(fullExchange("secret", false, replayed)).isEqualTo(Verdict.REJECT);
        assertThat(fullExchange("secret", false, Bytes.utf8("secret\0"))).isEqualTo(Verdict.REJECT);
    }
}
