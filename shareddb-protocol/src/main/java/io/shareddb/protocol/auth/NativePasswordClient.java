package io.shareddb.protocol.auth;

import io.shareddb.protocol.wire.Bytes;
import java.util.Optional;

/** The client side of {@link NativePassword}. */
record NativePasswordClient(LoginSecret secret, Nonce nonce) implements ClientExchange {
    @Override
    public String method() {
        return NativePassword.NAME;
    }

    @Override
    public Bytes initialResponse() {
        return secret instanceof LoginSecret.NativeKey key
                ? NativePassword.computeResponse(key, nonce)
                : NativePassword.computeResponse(((LoginSecret.Password) secret).text(), nonce);
    }

    @Override
    public Optional<Bytes> onMoreData(Bytes data) {
        throw new AuthenticationException(NativePassword.NAME + ": unexpected data from the server");
    }
}
