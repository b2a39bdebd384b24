package io.shareddb.protocol.auth;

import static io.shareddb.protocol.auth.CachingSha2Password.FAST_SUCCESS;
import static io.shareddb.protocol.auth.CachingSha2Password.FULL_AUTHENTICATION;
import static io.shareddb.protocol.auth.CachingSha2Password.REQUEST_PUBLIC_KEY;

import io.shareddb.protocol.wire.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The server side of {@link CachingSha2Password}. */
final class CachingSha2Server implements ServerExchange {
    /** The kind of response that the server expects next. */
    private enum Expected {
        NONCE_RESPONSE,
        PASSWORD_OR_KEY_REQUEST,
        ENCRYPTED_PASSWORD
    }

    /** The same limit as in MySQL. The hash's time and memory grow quadratically with the password length. */
    private static final int MAX_PASSWORD_BYTES = 256;

    private final Credential credential;
    private final Nonce nonce;
    private final boolean encrypted;
    private final AuthWorker worker;
    private Expected expected = Expected.NONCE_RESPONSE;

    CachingSha2Server(Credential credential, Nonce nonce, boolean encrypted, AuthWorker worker) {
        this.credential = credential;
        this.nonce = nonce;
        this.encrypted = encrypted;
        this.worker = worker;
    }

    @Override
    public CompletionStage<AuthStep> onResponse(Bytes response) {
        return switch (expected) {
            case NONCE_RESPONSE -> onNonceResponse(response);
            case PASSWORD_OR_KEY_REQUEST -> onPasswordOrKeyRequest(response);
            case ENCRYPTED_PASSWORD -> worker.decrypt(response, nonce).thenCompose(this::verifyPassword);
        };
    }

    private CompletionStage<AuthStep> onNonceResponse(Bytes response) {
        if (credential instanceof Credential.Hash) {
            if (CachingSha2Password.isEmptyPassword(response)) {
                // An account with an empty password has no stored hash.
                return CompletableFuture.completedFuture(AuthStep.REJECT);
            }
            expected = Expected.PASSWORD_OR_KEY_REQUEST;
            return CompletableFuture.completedFuture(AuthStep.challenge(statusByte(FULL_AUTHENTICATION)));
        }
        if (!CachingSha2Password.verify(response, nonce, cacheEntry())) {
            return CompletableFuture.completedFuture(AuthStep.REJECT);
        }
        // Like MySQL, send no fast-success packet for the empty password.
        Bytes data = CachingSha2Password.isEmptyPassword(response) ? Bytes.EMPTY : statusByte(FAST_SUCCESS);
        Optional<LoginSecret> presentedSecret = credential instanceof Credential.PlainPassword stored
                ? Optional.of(new LoginSecret.Password(stored.password()))
                : Optional.empty();
        return CompletableFuture.completedFuture(new AuthStep(AuthStep.Verdict.ACCEPT, data, presentedSecret));
    }

    private Bytes cacheEntry() {
        if (credential instanceof Credential.CacheEntry stored) {
            return stored.entry();
        }
        return CachingSha2Password.cacheEntry(((Credential.PlainPassword) credential).password());
    }

    private CompletionStage<AuthStep> onPasswordOrKeyRequest(Bytes response) {
        if (encrypted) {
            return verifyPassword(PasswordEncryption.readNullTerminated(response));
        }
        if (response.length() != 1 || response.unsignedByteAt(0) != REQUEST_PUBLIC_KEY) {
            expected = Expected.ENCRYPTED_PASSWORD; // The client already has the public key.
            return onResponse(response);
        }
        expected = Expected.ENCRYPTED_PASSWORD;
        return worker.publicKey().thenApply(AuthStep::challenge);
    }

    private CompletionStage<AuthStep> verifyPassword(Optional<String> password) {
        if (password.isEmpty() || password.get().getBytes(StandardCharsets.UTF_8).length > MAX_PASSWORD_BYTES) {
            return CompletableFuture.completedFuture(AuthStep.REJECT);
        }
        LoginSecret presentedSecret = new LoginSecret.Password(password.get());
        return worker.verify((Credential.Hash) credential, password.get())
                .thenApply(matches -> matches ? AuthStep.accept(presentedSecret) : AuthStep.REJECT);
    }

    private static Bytes statusByte(int status) {
        return Bytes.of(new byte[] {(byte) status});
    }
}
