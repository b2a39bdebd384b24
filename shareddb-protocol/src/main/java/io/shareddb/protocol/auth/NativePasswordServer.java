package io.shareddb.protocol.auth;

import io.shareddb.protocol.wire.Bytes;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The server side of {@link NativePassword}. */
record NativePasswordServer(Credential credential, Nonce nonce) implements ServerExchange {
    @Override
    public CompletionStage<AuthStep> onAnswer(Bytes answer) {
        return CompletableFuture.completedFuture(NativePassword.prove(answer, nonce, stored())
                .map(shown -> credential instanceof Credential.PlainPassword known
                        ? AuthStep.accept(new LoginSecret.Password(known.password()))
                        : AuthStep.accept(shown))
                .orElse(AuthStep.REJECT));
    }

    /**
     * Returns the byte {@code 01} followed by {@code SHA256(stored, nonce, SHA256(certificate))} in upper-case
     * hexadecimal digits.
     */
    @Override
    public String certificateProof(Bytes certificate) {
        byte[] fingerprint = Digests.sha256(certificate.toByteArray());
        byte[] proof = Digests.sha256(stored().toByteArray(), nonce.bytes().toByteArray(), fingerprint);
        return "\1" + HexFormat.of().withUpperCase().formatHex(proof);
    }

    private Bytes stored() {
        if (credential instanceof Credential.NativeHash hash) {
            return hash.stored();
        }
        return NativePassword.stored(((Credential.PlainPassword) credential).password());
    }
}
