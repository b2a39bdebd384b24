package io.shareddb.node.tls;

import static java.time.Duration.ofDays;
import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.log.tls.NodeTls;
import io.shareddb.log.tls.PemFiles;
import io.shareddb.log.tls.TestAuthority;
import io.shareddb.node.config.internal.TrustConfig;
import io.shareddb.node.tls.LoadedCertificate.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CertificateWatcherTest {
    private static final Duration YEAR = ofDays(365);

    @TempDir
    Path directory;

    private Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    private final CertificateWatcher watcher = new CertificateWatcher("db1", () -> now);
    private final List<String> events = new ArrayList<>();
    private TestAuthority authority;
    private Path bundle;

    @BeforeEach
    void createAuthority() throws Exception {
        authority = new TestAuthority("Example CA", directory);
        bundle = Files.writeString(directory.resolve("bundle.pem"), authority.pem());
    }

    @AfterEach
    void close() {
        watcher.close();
    }

    private NodeTls watchNode(TestAuthority.Files files) throws IOException {
        NodeTls tls = NodeTls.ofFiles(files.certificate(), files.key(), bundle);
        watcher.add(new NodeCertificate(tls, new TrustConfig.PemFiles(files.certificate(), files.key(), bundle)));
        pollTwice();
        return tls;
    }

    private void watchClientPort(TestAuthority.Files files) throws IOException {
        watcher.add(ServerCertificate.fromFiles(new CertificateFiles(files.certificate(), files.key())));
        pollTwice();
    }

    private void poll() {
        watcher.poll((level, text, detail) -> events.add(level + ": " + text));
    }

    private void pollTwice() {
        poll();
        poll();
    }

    private List<State> states() {
        return watcher.certificates().stream().map(watcher::state).toList();
    }

    @Test
    void warningsBeginBeforeTheExpiryAndEndWithTheRenewal() throws Exception {
        Instant end = now.plus(ofDays(90));
        NodeTls tls = watchNode(authority.files("db1", now, end));
        assertThat(watcher.warning()).isEmpty();

        now = end.minus(ofDays(10));
        assertThat(watcher.warning()).isEqualTo("db1's certificate for other nodes expires at " + end);
        pollTwice();
        now = end.plusSeconds(1);
        pollTwice();
        TestAuthority.Files renewed = authority.files("db1", YEAR);
        pollTwice();

        assertThat(tls.chain()).isEqualTo(PemFiles.readCertificates(renewed.certificate()));
        assertThat(watcher.warning()).isEmpty();
        assertThat(events)
                .containsExactly(
                        "warn: db1's certificate for other nodes expires at " + end,
                        "error: db1's certificate for other nodes expired at " + end,
                        "info: db1's certificates for other nodes need no more attention");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # lifetime, warning period
            PT24H,      PT3H
            P90D,       P11DT6H
            P365D,      P30D
            """)
    void warningPeriodSuitsTheLifetime(Duration lifetime, Duration period) throws Exception {
        Instant end = now.plus(lifetime);
        watchClientPort(authority.files("db1", now, end));

        now = end.minus(period).minusSeconds(1);
        assertThat(watcher.warning()).isEmpty();
        now = end.minus(period);
        assertThat(watcher.warning()).isEqualTo("db1's certificate for clients expires at " + end);
    }

    @Test
    void routineRenewalCausesNoEventEvenIfAPollSeesOnlyOneNewFile() throws Exception {
        TestAuthority.Files files = authority.files("db1", YEAR);
        NodeTls tls = watchNode(files);
        TestAuthority.Files next = authority.files("next", YEAR);
        FileTime modified = Files.getLastModifiedTime(files.certificate());

        Files.writeString(files.key(), Files.readString(next.key()));
        poll();
        Files.writeString(files.certificate(), Files.readString(next.certificate()));
        Files.setLastModifiedTime(files.certificate(), modified);
        Files.setLastModifiedTime(files.key(), modified);
        pollTwice();

        assertThat(tls.chain()).isEqualTo(PemFiles.readCertificates(next.certificate()));
        assertThat(events).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"half a key", "garbled key", "other key", "no key", "half a bundle", "other authority"})
    void unusableFilesAreReportedOnceAndThePreviousOnesRemain(String fault) throws Exception {
        TestAuthority.Files files = authority.files("db1", YEAR);
        NodeTls tls = watchNode(files);
        var chain = tls.chain();
        String key = Files.readString(files.key());
        TestAuthority other = new TestAuthority("Other CA", directory);
        switch (fault) {
            case "half a key" -> Files.writeString(files.key(), key.substring(0, key.length() / 2));
            case "garbled key" -> Files.writeString(files.key(), key.replaceFirst("\nM", "\n?"));
            case "other key" ->
                Files.writeString(
                        files.key(), Files.readString(other.files("db2", YEAR).key()));
            case "no key" -> Files.delete(files.key());
            case "half a bundle" ->
                Files.writeString(bundle, authority.pem() + other.pem().substring(0, 200));
            default -> Files.writeString(bundle, other.pem());
        }
        pollTwice();
        pollTwice();

        assertThat(tls.chain()).isEqualTo(chain);
        assertThat(watcher.isReloadFailing(CertificateUse.NODE)).isTrue();
        assertThat(watcher.warning()).startsWith("db1 cannot load its certificate files for other nodes: ");
        assertThat(events).containsExactly("warn: " + watcher.warning());

        Files.writeString(files.key(), key);
        Files.writeString(bundle, authority.pem());
        poll();
        assertThat(watcher.warning()).isEmpty();
    }

    @Test
    void certificateFromTheFutureIsLoadedWhenItBecomesValid() throws Exception {
        watchClientPort(authority.files("db1", YEAR));
        List<LoadedCertificate> before = watcher.certificates();
        authority.files("db1", now.plus(ofDays(1)), now.plus(ofDays(90)));

        pollTwice();
        assertThat(watcher.certificates()).isEqualTo(before);
        assertThat(watcher.warning()).contains("is valid only from");

        now = now.plus(ofDays(1));
        poll();
        assertThat(watcher.certificates()).isNotEqualTo(before);
        assertThat(watcher.warning()).isEmpty();
    }

    @Test
    void intermediateAndRootAreReported() throws Exception {
        TestAuthority root = new TestAuthority("Root", directory, ofDays(80));
        Files.writeString(bundle, root.pem());
        TestAuthority.Files files = root.intermediate("Issuing", ofDays(70)).files("db1", YEAR);
        watchNode(files);
        watchClientPort(files);

        assertThat(watcher.warning().replaceAll(" at [^;]*", "").split("; "))
                .containsExactly(
                        "db1's authority Issuing for other nodes expires",
                        "db1's authority Root for other nodes expires",
                        "db1's authority Issuing for clients expires");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void expiredPredecessorInTheBundleIsSpare(boolean sameKey) throws Exception {
        TestAuthority expired =
                sameKey ? authority.renewed(ofDays(-1)) : new TestAuthority("Example CA", directory, ofDays(-1));
        Files.writeString(bundle, expired.pem() + authority.pem());
        watchNode(authority.files("db1", YEAR));
        watcher.add(new BackupAuthority(bundle));
        pollTwice();

        assertThat(states()).containsExactly(State.VALID, State.VALID, State.SPARE, State.VALID);
        assertThat(events).isEmpty();
    }

    @Test
    void oldAuthorityIsReportedUntilTheNewOneHasIssuedTheCertificate() throws Exception {
        TestAuthority old = new TestAuthority("Example CA", directory, ofDays(10)); // The successor has the same name.
        Files.writeString(bundle, old.pem());
        watchNode(old.files("db1", YEAR));

        Files.writeString(bundle, old.pem() + authority.pem());
        pollTwice();
        assertThat(states()).containsExactly(State.VALID, State.EXPIRING, State.SPARE);
        assertThat(events).last().isEqualTo("info: db1 loaded new authorities for other nodes");

        authority.files("db1", YEAR);
        pollTwice();
        assertThat(states()).containsExactly(State.VALID, State.VALID, State.SPARE);
    }

    @Test
    void authorityOfTheBackupTargetIsReported() throws Exception {
        watcher.add(new BackupAuthority(bundle));
        pollTwice();

        now = now.plus(ofDays(950));

        assertThat(watcher.warning()).startsWith("db1's authority Example CA for the backup target expires at ");
    }

    @Test
    void generatedCertificateIsReportedAndItsDeletionRenewsIt() throws Exception {
        CertificateFiles files = new CertificateFiles(directory.resolve("own.crt"), directory.resolve("own.key"));
        watcher.add(ServerCertificate.selfSigned(files, "db1", List.of()));
        pollTwice();
        var first = files.read().certificate();
        now = now.plus(ofDays(3640));
        assertThat(watcher.warning()).startsWith("db1's certificate for clients expires at ");

        Files.delete(files.certificate());
        pollTwice();

        assertThat(watcher.certificates().get(0).x509())
                .isEqualTo(files.read().certificate())
                .isNotEqualTo(first);
    }
}
