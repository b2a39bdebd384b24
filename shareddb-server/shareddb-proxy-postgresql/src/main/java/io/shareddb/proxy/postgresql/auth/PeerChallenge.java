package io.shareddb.proxy.postgresql.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.postgresql.wire.BackendMessages;
import io.shareddb.engine.postgresql.wire.Fields;
import io.shareddb.engine.postgresql.wire.FrontendMessages;
import io.shareddb.engine.postgresql.wire.MalformedMessageException;
import io.shareddb.engine.postgresql.wire.MessageWriter;
import io.shareddb.engine.postgresql.wire.StartupPacket;
import java.security.SecureRandom;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets two proxies prove that they have a peer key. Each proof covers both nonces and the startup message.
 *
 * <pre>
 * server: Authentication | Int32 code | String server's nonce
 * client: PasswordMessage | String client's nonce | String client's proof
 * server: Authentication | Int32 code | String server's proof
 * </pre>
 */
public final class PeerChallenge implements Challenge {
    private static final int CODE = 0x5344_0001;

    private final List<String> keys;
    private final StartupPacket startup;
    private final String nonce;

    /** Creates an exchange that accepts each of {@code keys}, so that nodes can rotate their keys one at a time. */
    public PeerChallenge(List<String> keys, StartupPacket startup, SecureRandom random) {
        this.keys = keys;
        this.startup = startup;
        this.nonce = Hashes.nonce(random);
    }

    @Override
    public void start(ByteBuf out) {
        MessageWriter.begin(out, BackendMessages.AUTHENTICATION)
                .int32(CODE)
                .string(nonce)
                .end();
    }

    @Override
    public Verdict onAnswer(ByteBuf body, ByteBuf out) {
        String transcript = transcript(startup, nonce, Fields.string(body));
        String presented = Fields.string(body);
        for (String key : keys) {
            if (Hashes.areEqual(proof(key, "client", transcript), presented)) {
                MessageWriter.begin(out, BackendMessages.AUTHENTICATION)
                        .int32(CODE)
                        .string(proof(key, "server", transcript))
                        .end();
                return Verdict.ACCEPTED;
            }
        }
        return Verdict.DENIED;
    }

    private static String transcript(StartupPacket startup, String serverNonce, String clientNonce) {
        return String.join("\0", serverNonce, clientNonce, ByteBufUtil.hexDump(startup.write(Unpooled.buffer())));
    }

    private static String proof(String key, String side, String transcript) {
        return Hashes.base64(Hashes.hmac(key.getBytes(UTF_8), side + transcript));
    }

    /** The connecting proxy's side of the exchange. Not thread-safe. */
    public static final class Response {
        private final String key;
        private final StartupPacket startup;
        private final String nonce;
        private @Nullable String expectedProof;

        public Response(String key, StartupPacket startup, SecureRandom random) {
            this.key = key;
            this.startup = startup;
            this.nonce = Hashes.nonce(random);
        }

        /**
         * Handles the body of an authentication request, and returns whether the server has proved its identity.
         *
         * @throws MalformedMessageException if the server does not have the key
         */
        public boolean onRequest(ByteBuf body, ByteBuf out) {
            boolean fromProxy = Fields.int32(body) == CODE;
            if (fromProxy && expectedProof == null) {
                String transcript = transcript(startup, Fields.string(body), nonce);
                expectedProof = proof(key, "server", transcript);
                MessageWriter.begin(out, FrontendMessages.PASSWORD)
                        .string(nonce)
                        .string(proof(key, "client", transcript))
                        .end();
                return false;
            }
            if (!fromProxy || !Hashes.areEqual(requireNonNull(expectedProof), Fields.string(body))) {
                throw new MalformedMessageException("the server is not a proxy of this cluster");
            }
            return true;
        }
    }
}
