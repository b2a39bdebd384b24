package io.shareddb.proxy.postgresql.auth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.postgresql.wire.MalformedMessageException;
import io.shareddb.engine.postgresql.wire.Message;
import io.shareddb.log.tls.CertificateIssuer;
import io.shareddb.proxy.postgresql.auth.Challenge.Verdict;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a client that knows the password, and whose messages an attacker relays or alters. */
class ScramChallengeTest {
    private static final String PLAIN = "SCRAM-SHA-256";
    private static final String BOUND_HEADER = "p=tls-server-end-point,,";
    private static final String CLIENT_FIRST = "n=,r=abc";
    private static final byte[] CLIENT_KEY = Hashes.hmac(new byte[32], "Client Key");
    private static final byte[] STORED_KEY = Hashes.digest("SHA-256", CLIENT_KEY);
    private static final X509Certificate NODE = newCertificate();

    private static X509Certificate newCertificate() {
        return CertificateIssuer.selfSigned(
                CertificateIssuer.generateKeyPair(),
                new CertificateIssuer.Content("node", List.of(), Instant.EPOCH, Instant.EPOCH.plusSeconds(1)));
    }

    private static Challenge challenge(boolean tls) {
        String verifier = PLAIN + "$4096:c2FsdA==$" + Hashes.base64(STORED_KEY) + ":" + Hashes.base64(new byte[32]);
        return new ScramChallenge(verifier, tls ? Optional.of(NODE) : Optional.empty(), new SecureRandom());
    }

    /** Sends the client's first message, and returns that of the server. */
    private static String start(Challenge challenge, String mechanism, String header) {
        byte[] text = (header + CLIENT_FIRST).getBytes(UTF_8);
        ByteBuf body = Unpooled.buffer().writeBytes((mechanism + "\0").getBytes(UTF_8));
        ByteBuf reply = Unpooled.buffer();
        assertThat(challenge.onAnswer(body.writeInt(text.length).writeBytes(text), reply))
                .isEqualTo(Verdict.CONTINUE);
        return reply.skipBytes(Message.HEADER_BYTES + Integer.BYTES).toString(UTF_8);
    }

    private static Verdict prove(Challenge challenge, String serverFirst, String binding, String nonceSuffix) {
        String answer = "c=" + Hashes.base64(binding.getBytes(ISO_8859_1)) + ","
                + serverFirst.split(",", 2)[0] + nonceSuffix;
        byte[] proof = Hashes.hmac(STORED_KEY, CLIENT_FIRST + "," + serverFirst + "," + answer);
        for (int i = 0; i < proof.length; i++) {
            proof[i] ^= CLIENT_KEY[i];
        }
        byte[] body = (answer + ",p=" + Hashes.base64(proof)).getBytes(UTF_8);
        return challenge.onAnswer(Unpooled.wrappedBuffer(body), Unpooled.buffer());
    }

    @ParameterizedTest
    @CsvSource({"false, ACCEPTED", "true, DENIED"})
    void proofMustBeBoundToTheCertificateOfTheNode(boolean intercepted, Verdict verdict) throws Exception {
        Challenge challenge = challenge(true);
        String serverFirst = start(challenge, PLAIN + "-PLUS", BOUND_HEADER);
        byte[] hash = Hashes.digest("SHA-256", (intercepted ? newCertificate() : NODE).getEncoded());

        assertThat(prove(challenge, serverFirst, BOUND_HEADER + new String(hash, ISO_8859_1), ""))
                .isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource({"'n,,', '', ACCEPTED", "'y,,', '', DENIED", "'n,,', x, DENIED"})
    void proofMustRepeatTheHeaderAndTheNonce(String header, String nonceSuffix, Verdict verdict) {
        Challenge challenge = challenge(true);

        assertThat(prove(challenge, start(challenge, PLAIN, "n,,"), header, nonceSuffix))
                .isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | SCRAM-SHA-256      | y,,
            true  | SCRAM-SHA-256-PLUS | n,,
            true  | SCRAM-SHA-256      | p=tls-server-end-point,,
            false | SCRAM-SHA-256-PLUS | p=tls-server-end-point,,
            false | SCRAM-SHA-256      | n,a=postgres,
            """)
    void firstMessageMustMatchTheOffer(boolean tls, String mechanism, String header) {
        assertThatThrownBy(() -> start(challenge(tls), mechanism, header))
                .isInstanceOf(MalformedMessageException.class);
    }
}
