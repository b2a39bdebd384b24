package io.shareddb.protocol.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.protocol.wire.Bytes;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class AuthWorkerTest {

    @Test
    void hostsTakeTurns() {
        Queue<Runnable> tasks = new ArrayDeque<>();
        AuthWorker worker = new AuthWorker(tasks::add);
        Nonce nonce = Nonce.random(new SecureRandom());
        var unusedKey = worker.publicKey();
        tasks.remove().run();
        for (int port = 1; port <= 100; port++) {
            var _ = worker.forClient(new InetSocketAddress("10.0.0.1", port)).decrypt(Bytes.EMPTY, nonce);
        }
        var other = worker.forClient(new InetSocketAddress("10.0.0.2", 1)).decrypt(Bytes.EMPTY, nonce);

        tasks.remove().run();
        tasks.remove().run();

        assertThat(other).isDone();
        assertThat(tasks).hasSize(1);
    }

    @Test
    void backlogOfOneHostIsBounded() {
        AuthWorker worker = new AuthWorker(task -> {});
        Credential.Hash hash = new Credential.NativeHash(NativePassword.storedHash("secret"));
        AuthWorker flooded = worker.forClient(new InetSocketAddress("10.0.0.1", 1));
        for (int i = 0; i < 1000; i++) {
            assertThat(flooded.verify(hash, "guess")).isNotDone();
        }

        assertThatThrownBy(() -> flooded.verify(hash, "guess")).hasMessageContaining("too many logins");
        assertThat(worker.forClient(new InetSocketAddress("10.0.0.2", 1)).verify(hash, "secret"))
                .isNotDone();
    }
}
