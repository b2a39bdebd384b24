package io.shareddb.protocol.auth;

import io.shareddb.protocol.wire.Bytes;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Runs the slow parts of server-side authentication, RSA and salted hashes, outside the event loops. Thread-safe; all
 * connections of a server share one instance.
 *
 * <p>The RSA key pair is generated on first use and lives as long as this object.
 */
public final class AuthWorker {
    private static final int KEY_BITS = 2048;
    private static final int MAX_TASKS_PER_HOST = 1000;

    /** The unfinished tasks of one host. Only the oldest one is in the executor. */
    private record Backlog(CompletableFuture<?> last, int size) {}

    private final Executor executor;
    private final AuthWorker shared;
    private final Map<Object, Backlog> backlogs = new HashMap<>(); // guarded by this
    // Guarded by this, so that concurrent event loops generate the key pair only once.
    private @Nullable CompletableFuture<KeyPair> keyPair;

    /**
     * Creates a worker.
     *
     * @param executor runs tasks that take up to a second; should have a bounded queue
     */
    public AuthWorker(Executor executor) {
        this.executor = executor;
        this.shared = this;
    }

    private AuthWorker(AuthWorker shared, Object host) {
        this.executor = task -> shared.enqueue(host, task);
        this.shared = shared;
    }

    /** Returns a worker whose tasks take turns with those of other hosts, so that one host cannot stall all logins. */
    public AuthWorker forClient(SocketAddress client) {
        return new AuthWorker(shared, client instanceof InetSocketAddress socket ? socket.getAddress() : "local");
    }

    private synchronized void enqueue(Object host, Runnable task) {
        Backlog backlog = backlogs.getOrDefault(host, new Backlog(CompletableFuture.completedFuture(true), 0));
        if (backlog.size() == MAX_TASKS_PER_HOST) {
            throw new RejectedExecutionException("too many logins from " + host);
        }
        CompletableFuture<?> last = backlog.last().whenCompleteAsync((result, failure) -> task.run(), executor);
        backlogs.put(host, new Backlog(last, backlog.size() + 1));
        var _ = last.whenComplete((result, failure) -> finish(host));
    }

    private synchronized void finish(Object host) {
        backlogs.computeIfPresent(host, (key, old) -> old.size() == 1 ? null : new Backlog(old.last(), old.size() - 1));
    }

    /** Returns the public key in PEM format, as sent to clients. */
    CompletionStage<Bytes> publicKey() {
        return shared.keyPair()
                .thenApply(pair -> Bytes.of(
                        PasswordEncryption.writePublicKey(pair.getPublic()).getBytes(StandardCharsets.US_ASCII)));
    }

    /** Decrypts a client's password. The result is empty if the client did not use this worker's key. */
    CompletionStage<Optional<String>> decrypt(Bytes encrypted, Nonce nonce) {
        return shared.keyPair()
                .thenApplyAsync(pair -> PasswordEncryption.decrypt(encrypted, nonce, pair.getPrivate()), executor);
    }

    /** Checks whether {@code password} matches {@code hash}. */
    CompletionStage<Boolean> verify(Credential.Hash hash, String password) {
        return CompletableFuture.supplyAsync(() -> hash.verify(password), executor);
    }

    private synchronized CompletableFuture<KeyPair> keyPair() {
        CompletableFuture<KeyPair> future = keyPair;
        if (future == null || future.isCompletedExceptionally()) {
            future = CompletableFuture.supplyAsync(AuthWorker::generateKeyPair, executor);
            keyPair = future;
        }
        return future;
    }

    private static KeyPair generateKeyPair() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(KEY_BITS);
            return generator.generateKeyPair();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Java platform without RSA", e);
        }
    }
}
