package io.shareddb.protocol.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.protocol.Golden;
import io.shareddb.protocol.handshake.AuthMoreData;
import io.shareddb.protocol.handshake.Greeting;
import io.shareddb.protocol.handshake.LoginPacket;
import io.shareddb.protocol.wire.Bytes;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AuthTest {
    private static final LoginSecret SECRET = new LoginSecret.Password("secret");

    @Test
    void nativeResponseMatchesMariaDbClient() {
        Nonce nonce = Greeting.read(Golden.payload("greeting_mariadb1145")).nonce();
        Bytes response =
                LoginPacket.read(Golden.payload("login_mariadb1011_cli")).authResponse();
        assertThat(NativePassword.computeResponse("secret", nonce)).isEqualTo(response);
        assertThat(NativePassword.verify(response, nonce, NativePassword.storedHash("secret")))
                .isTrue();
        assertThat(NativePassword.verify(response, nonce, NativePassword.storedHash("Secret")))
                .isFalse();
    }

    @Test
    void correctNativeResponseRevealsKeyForAnotherLogin() {
        Nonce nonce = Nonce.random(new SecureRandom());
        LoginSecret recoveredSecret = NativePassword.recoverSecret(
                        NativePassword.computeResponse("secret", nonce), nonce, NativePassword.storedHash("secret"))
                .orElseThrow();
        Nonce otherNonce = Nonce.random(new SecureRandom());
        ClientExchange exchange = ClientExchange.of(NativePassword.NAME, recoveredSecret, otherNonce, false, false)
                .orElseThrow();
        assertThat(exchange.initialResponse()).isEqualTo(NativePassword.computeResponse("secret", otherNonce));
        assertThat(ClientExchange.of(CachingSha2Password.NAME, recoveredSecret, otherNonce, true, true))
                .isEmpty();
        assertThat(recoveredSecret.toString()).isEqualTo("NativeKey");
    }

    @Test
    void cachingSha2ResponseMatchesMySqlClient() {
        Nonce nonce = Greeting.read(Golden.payload("greeting_mysql97")).nonce();
        Bytes response = LoginPacket.read(Golden.payload("login_mysql97_cli")).authResponse();
        assertThat(CachingSha2Password.computeResponse("secret2", nonce)).isEqualTo(response);
        assertThat(CachingSha2Password.verify(response, nonce, CachingSha2Password.cacheEntry("secret2")))
                .isTrue();
        assertThat(CachingSha2Password.verify(response, nonce, CachingSha2Password.cacheEntry("secret3")))
                .isFalse();
    }

    @Test
    void rejectsZeroFilledResponsesOfAnyLength() {
        Nonce nonce = Nonce.random(new SecureRandom());
        for (int length = 0; length < 70; length++) {
            Bytes response = Bytes.of(new byte[length]);
            assertThat(NativePassword.verify(response, nonce, NativePassword.storedHash("x")))
                    .isFalse();
            assertThat(CachingSha2Password.verify(response, nonce, CachingSha2Password.cacheEntry("x")))
                    .isFalse();
        }
        assertThat(NativePassword.verify(Bytes.EMPTY, nonce, NativePassword.storedHash("")))
                .isTrue();
        assertThat(CachingSha2Password.verify(Bytes.EMPTY, nonce, CachingSha2Password.cacheEntry("")))
                .isTrue();
        assertThat(CachingSha2Password.verify(Bytes.hex("00"), nonce, CachingSha2Password.cacheEntry("")))
                .isTrue();
    }

    @Test
    void parsesHashesStoredByEngines() {
        // The result of SELECT PASSWORD('secret').
        Credential.NativeHash hash = Credential.NativeHash.parse("*14E65567ABDB5135D0CFD9A70B3032C179A49EE7");
        assertThat(hash.stored()).isEqualTo(NativePassword.storedHash("secret"));
        assertThatThrownBy(() -> Credential.NativeHash.parse("14E65567ABDB5135D0CFD9A70B3032C179A49EE7"))
                .isInstanceOf(IllegalArgumentException.class);
        // Taken from mysql.user of MySQL 9.7.4, for the password 'secret'.
        Credential.SaltedHash salted = Credential.SaltedHash.parse(
                Bytes.hex("244124303041247655030F442B64166D484D654B792F4705337427337434554C6348304D726174366A765835304B"
                        + "634E376A6A6B506A79583178324D39334E522E722F485638"));
        assertThat(salted.rounds()).isEqualTo(10_000);
        assertThat(salted.verify("secret")).isTrue();
        assertThat(salted.verify("Secret")).isFalse();
        assertThat(salted.verify("")).isFalse();
        assertThatThrownBy(() -> Credential.SaltedHash.parse(Bytes.utf8("$A$005$short")))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void encryptsPasswordWithRealServerKey() {
        Bytes key = AuthMoreData.read(Golden.payload("auth_more_key_mysql97")).data();
        Nonce nonce = Nonce.random(new SecureRandom());
        ClientExchange exchange = ClientExchange.of(CachingSha2Password.NAME, SECRET, nonce, false, true)
                .orElseThrow();
        assertThat(exchange.onMoreData(Bytes.hex("04"))).contains(Bytes.hex("02"));
        assertThat(exchange.onMoreData(key).orElseThrow().length()).isEqualTo(256);
        assertThat(exchange.onMoreData(Bytes.hex("03"))).isEmpty();
    }

    @Test
    void rejectsMalformedPublicKey() {
        Nonce nonce = Nonce.random(new SecureRandom());
        for (String key : new String[] {
            "", "x", "-----BEGIN PUBLIC KEY-----\n!!\n-----END PUBLIC KEY-----", "-----BEGIN PUBLIC KEY-----"
        }) {
            ClientExchange exchange = ClientExchange.of(CachingSha2Password.NAME, SECRET, nonce, false, true)
                    .orElseThrow();
            exchange.onMoreData(Bytes.hex("04"));
            assertThatThrownBy(() -> exchange.onMoreData(Bytes.utf8(key))).isInstanceOf(AuthenticationException.class);
        }
    }

    @Test
    void sendsPlaintextPasswordOnlyOverTls() {
        Nonce nonce = Nonce.random(new SecureRandom());
        ClientExchange unencrypted = ClientExchange.of(CachingSha2Password.NAME, SECRET, nonce, false, false)
                .orElseThrow();
        assertThatThrownBy(() -> unencrypted.onMoreData(Bytes.hex("04"))).isInstanceOf(AuthenticationException.class);
        ClientExchange tls = ClientExchange.of(CachingSha2Password.NAME, SECRET, nonce, true, false)
                .orElseThrow();
        assertThat(tls.onMoreData(Bytes.hex("04"))).isEqualTo(Optional.of(Bytes.utf8("secret\0")));
        assertThat(ClientExchange.of("mysql_clear_password", SECRET, nonce, true, true))
                .isEmpty();
    }

    @Test
    void verifiesNativeHashThroughFullSha2Exchange() {
        Credential credential = new Credential.NativeHash(NativePassword.storedHash("pässwörd"));
        Nonce nonce = Nonce.random(new SecureRandom());
        for (String candidate : List.of("pässwörd", "password")) {
            ServerExchange exchange =
                    ServerExchange.of(CachingSha2Password.NAME, credential, nonce, true, new AuthWorker(Runnable::run));
            AuthStep firstStep = exchange.onResponse(CachingSha2Password.computeResponse(candidate, nonce))
                    .toCompletableFuture()
                    .join();
            assertThat(firstStep.verdict()).isEqualTo(AuthStep.Verdict.CONTINUE);
            AuthStep finalStep = exchange.onResponse(Bytes.of(CachingSha2Password.nullTerminated(candidate)))
                    .toCompletableFuture()
                    .join();
            assertThat(finalStep)
                    .isEqualTo(
                            candidate.equals("password")
                                    ? AuthStep.REJECT
                                    : AuthStep.accept(new LoginSecret.Password(candidate)));
        }
    }

    @Test
    void nonceHasNoZeroAndNoDollar() {
        SecureRandom random = new SecureRandom();
        for (int i = 0; i < 1000; i++) {
            assertThat(Nonce.random(random).bytes().toByteArray()).doesNotContain((byte) 0, (byte) '$');
        }
    }

    @Test
    void toStringRevealsNoSecret() {
        assertThat(new Credential.PlainPassword("hidden").toString()).doesNotContain("hidden");
        assertThat(Credential.NativeHash.parse("*14E65567ABDB5135D0CFD9A70B3032C179A49EE7")
                        .toString())
                .doesNotContainIgnoringCase("14e6");
        assertThat(ClientExchange.of(
                                NativePassword.NAME,
                                new LoginSecret.Password("hidden"),
                                Nonce.random(new SecureRandom()),
                                false,
                                false)
                        .orElseThrow()
                        .toString())
                .doesNotContain("hidden");
    }

    @Test
    void overlongPasswordIsRejectedBeforeItIsHashed() {
        String password = "x".repeat(12_000);
        Nonce nonce = Nonce.random(new SecureRandom());
        Credential credential = new Credential.NativeHash(NativePassword.storedHash(password));
        ServerExchange exchange =
                ServerExchange.of(CachingSha2Password.NAME, credential, nonce, true, new AuthWorker(Runnable::run));
        exchange.onResponse(CachingSha2Password.computeResponse(password, nonce))
                .toCompletableFuture()
                .join();
        assertThat(exchange.onResponse(Bytes.of(CachingSha2Password.nullTerminated(password))))
                .isCompletedWithValue(AuthStep.REJECT);
    }
}
