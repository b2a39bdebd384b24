package io.shareddb.protocol.auth;

import io.shareddb.protocol.wire.Bytes;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The server side of {@link NativePassword}. */
record NativePasswordServer(Credential credential, Nonce nonce) implements ServerExchange {
    @Override
    public CompletionStage<AuthStep> onResponse(Bytes response) {
        return CompletableFuture.completedFuture(NativePassword.recoverSecret(response, nonce, storedHash())
                .map(presentedSecret -> credential instanceof Credential.PlainPassword plain
                        ? AuthStep.accept(new LoginSecret.Password(plain.password()))
                        : AuthStep.accept(presentedSecret))
                .orElse(AuthStep.REJECT));
    }

    /**
     * Returns the byte {@code 01} followed by {@code SHA256(stored, nonce, SHA256(certificate))} in upper-case
     * hexadecimal digits.
     */
    @Override
    public String certificateProof(Bytes certificate) {
        byte[] fingerprint = Digests.sha256(certificate.toByteArray());
        byte[] proof = Digests.sha256(storedHash().toByteArray(), nonce.bytes().toByteArray(), fingerprint);
        return "\1" + HexFormat.of().withUpperCase().formatHex(proof);
    }

    private Bytes storedHash() {
        if (credential instanceof Credential.NativeHash hash) {
            return hash.stored();
        }
        return NativePassword.storedHash(((Credential.PlainPassword) credential).password());
    }
}
