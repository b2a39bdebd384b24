package io.shareddb.protocol.auth;

import io.shareddb.protocol.wire.Bytes;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs the slow parts of server-side authentication, RSA and salted hashes, outside the event loops. Thread-safe; all
 * connections of a server share one instance.
 *
 * <p>The RSA key pair is generated on first use and lives as long as this object.
 */
public final class AuthWorker {
    private static final int KEY_BITS = 2048;

    private final Executor executor;
    // Guarded by this, so that concurrent event loops generate the key pair only once.
    private @Nullable CompletableFuture<KeyPair> keyPair;

    /**
     * Creates a worker.
     *
     * @param executor runs tasks that take up to a second; should have a bounded queue
     */
    public AuthWorker(Executor executor) {
        this.executor = executor;
    }

    /** Returns the public key in PEM format, as sent to clients. */
    CompletionStage<Bytes> publicKey() {
        return keyPair()
                .thenApply(pair -> Bytes.of(
                        PasswordEncryption.writePublicKey(pair.getPublic()).getBytes(StandardCharsets.US_ASCII)));
    }

    /** Decrypts a client's password. The result is empty if the client did not use this worker's key. */
    CompletionStage<Optional<String>> decrypt(Bytes encrypted, Nonce nonce) {
        return keyPair()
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
