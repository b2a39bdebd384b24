package io.shareddb.proxy.postgresql.auth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.postgresql.wire.BackendMessages;
import io.shareddb.engine.postgresql.wire.Fields;
import io.shareddb.engine.postgresql.wire.MalformedMessageException;
import io.shareddb.engine.postgresql.wire.MessageWriter;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Verifies a client with SCRAM-SHA-256, optionally bound to the proxy's TLS certificate.
 *
 * @see <a href="https://www.rfc-editor.org/rfc/rfc5802">RFC 5802</a>
 */
public final class ScramChallenge implements Challenge {
    private static final String MECHANISM = "SCRAM-SHA-256";
    private static final String BOUND_MECHANISM = MECHANISM + "-PLUS";
    private static final int SASL = 10;
    private static final int SASL_CONTINUE = 11;
    private static final int SASL_FINAL = 12;
    private static final int SALT_BYTES = 16;
    private static final String KEY = "([A-Za-z0-9+/]{43}=)";
    private static final Pattern VERIFIER = Pattern.compile(MECHANISM + "\\$(\\d+):([^$]+)\\$" + KEY + ":" + KEY);
    private static final Pattern FIRST = Pattern.compile("((?:n|y|p=tls-server-end-point),,)(n=[^,]*+,r=([^,]++).*)");
    private static final Pattern FINAL = Pattern.compile("(c=([^,]*+),r=([^,]*+).*),p=" + KEY);
    private static final Pattern SIGNATURE = Pattern.compile("SHA(256|384|512)with.*");

    private final MatchResult verifier;
    private final String serverNonce;
    private final Optional<byte[]> certificateHash;
    private @Nullable FirstRound first;

    private record FirstRound(String binding, String nonce, String messages) {}

    /**
     * Creates an exchange.
     *
     * @param stored the role's {@code rolpassword}, which must be a {@linkplain #isVerifier verifier}
     * @param certificate the certificate that the proxy has presented; empty without TLS
     */
    public ScramChallenge(String stored, Optional<X509Certificate> certificate, SecureRandom random) {
        this.verifier = match(VERIFIER, stored);
        this.serverNonce = Hashes.nonce(random);
        this.certificateHash = certificate.flatMap(ScramChallenge::hash);
    }

    public static boolean isVerifier(String stored) {
        return VERIFIER.matcher(stored).matches();
    }

    /**
     * Returns a verifier that no password matches. Its salt is the same on each attempt and each node, so a client
     * cannot tell that {@code user} does not exist.
     */
    public static String decoy(String user, String clusterKey) {
        byte[] salt = Arrays.copyOf(Hashes.hmac(clusterKey.getBytes(UTF_8), "decoy " + user), SALT_BYTES);
        String key = Hashes.base64(new byte[32]);
        return MECHANISM + "$4096:" + Hashes.base64(salt) + "$" + key + ":" + key;
    }

    private static Optional<byte[]> hash(X509Certificate certificate) {
        Matcher signature = SIGNATURE.matcher(certificate.getSigAlgName());
        try {
            return signature.matches()
                    ? Optional.of(Hashes.digest("SHA-" + signature.group(1), certificate.getEncoded()))
                    : Optional.empty();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot encode the node's certificate", e);
        }
    }

    @Override
    public void start(ByteBuf out) {
        MessageWriter request =
                MessageWriter.begin(out, BackendMessages.AUTHENTICATION).int32(SASL);
        certificateHash.ifPresent(hash -> request.string(BOUND_MECHANISM));
        request.string(MECHANISM).int8(0).end();
    }

    @Override
    public Verdict onAnswer(ByteBuf body, ByteBuf out) {
        if (first == null) {
            first = onFirst(
                    Fields.string(body), Fields.bytes(body, Fields.int32(body)).toString(UTF_8), out);
            return Verdict.CONTINUE;
        }
        MatchResult answer = match(FINAL, body.toString(UTF_8));
        String messages = first.messages() + "," + answer.group(1);
        byte[] storedKey = Base64.getDecoder().decode(verifier.group(3));
        byte[] signature = Hashes.hmac(storedKey, messages);
        byte[] clientKey = Base64.getDecoder().decode(answer.group(4));
        for (int i = 0; i < clientKey.length; i++) {
            clientKey[i] ^= signature[i];
        }
        if (!MessageDigest.isEqual(Hashes.digest("SHA-256", clientKey), storedKey)
                || !answer.group(2).equals(first.binding())
                || !answer.group(3).equals(first.nonce())) {
            return Verdict.DENIED;
        }
        byte[] serverKey = Base64.getDecoder().decode(verifier.group(4));
        reply(out, SASL_FINAL, "v=" + Hashes.base64(Hashes.hmac(serverKey, messages)));
        return Verdict.ACCEPTED;
    }

    private FirstRound onFirst(String mechanism, String text, ByteBuf out) {
        MatchResult answer = match(FIRST, text);
        boolean bound = text.startsWith("p");
        // "y" says that the client saw no offer of channel binding, so an attacker may have removed the offer.
        if (!mechanism.equals(bound ? BOUND_MECHANISM : MECHANISM)
                || (certificateHash.isPresent() ? text.startsWith("y") : bound)) {
            throw new MalformedMessageException("the SASL mechanism or its channel binding differs from the offer");
        }
        String binding = answer.group(1) + (bound ? new String(certificateHash.orElseThrow(), ISO_8859_1) : "");
        String nonce = answer.group(3) + serverNonce;
        String challenge = "r=" + nonce + ",s=" + verifier.group(2) + ",i=" + verifier.group(1);
        reply(out, SASL_CONTINUE, challenge);
        return new FirstRound(Hashes.base64(binding.getBytes(ISO_8859_1)), nonce, answer.group(2) + "," + challenge);
    }

    private static MatchResult match(Pattern pattern, String text) {
        Matcher matcher = pattern.matcher(text);
        if (!matcher.matches()) {
            throw new MalformedMessageException("malformed SCRAM message");
        }
        return matcher;
    }

    private static void reply(ByteBuf out, int code, String text) {
        MessageWriter.begin(out, BackendMessages.AUTHENTICATION)
                .int32(code)
                .bytes(text.getBytes(UTF_8))
                .end();
    }
}
