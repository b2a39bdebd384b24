package io.shareddb.node.tls;

import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.FailureText;
import io.shareddb.log.io.Sha256;
import io.shareddb.node.tls.LoadedCertificate.Role;
import io.shareddb.node.tls.LoadedCertificate.State;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads all certificates of a node when their files change, and reports those that need attention. Thread-safe.
 *
 * <p>A tool writes one file after the other, so the watcher loads files only after two polls have found the same
 * content. If they are unusable, the previous certificates remain, and each poll tries again.
 *
 * <p>The queries use only the clock and the loaded certificates, so they stay correct while a disk hangs.
 */
public final class CertificateWatcher implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(CertificateWatcher.class);
    private static final long POLL_INTERVAL_SECONDS = 5;

    private final String nodeName;
    private final InstantSource clock;
    private final List<Watch> watches = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService scheduler;

    /** Receives the events about certificates on the watcher's thread. */
    @FunctionalInterface
    public interface Listener {
        /** Records an event whose level is {@code info}, {@code warn} or {@code error}. */
        void onEvent(String level, String text, String detail);
    }

    /** A problem that needs an administrator. Its text contains no countdown, so it is reported only once. */
    private record Problem(String level, String text) {}

    /** Creates a watcher without certificates. Polling begins with {@link #start}. */
    public CertificateWatcher(String nodeName, InstantSource clock) {
        this.nodeName = nodeName;
        this.clock = clock;
        this.scheduler = Executors.newSingleThreadScheduledExecutor(DaemonThreads.factory(nodeName + "-certificates"));
    }

    void add(CertificateSource source) {
        watches.add(new Watch(source));
    }

    /** Starts polling the files. */
    public void start(Listener listener) {
        var _ = scheduler.scheduleWithFixedDelay(() -> poll(listener), 0, POLL_INTERVAL_SECONDS, TimeUnit.SECONDS);
    }

    /** Reloads changed files, and reports the changes since the last poll. Calls must not overlap. */
    void poll(Listener listener) {
        for (Watch watch : watches) {
            try {
                watch.poll(listener);
            } catch (RuntimeException e) { // An exception would end the polling permanently.
                log.warn(
                        "cannot check the certificates for {}",
                        watch.source.use().peers(),
                        e);
            }
        }
    }

    /** Returns the loaded certificates. Those that derive from the cluster secret never expire, and are omitted. */
    public List<LoadedCertificate> certificates() {
        return watches.stream()
                .flatMap(watch -> watch.source.certificates().stream())
                .toList();
    }

    /** Returns the current state of a certificate. */
    public State state(LoadedCertificate certificate) {
        return certificate.state(clock.instant());
    }

    /** Returns whether a certificate on which new connections for {@code use} depend has expired. */
    public boolean hasExpired(CertificateUse use) {
        return certificates().stream().anyMatch(loaded -> loaded.use() == use && state(loaded) == State.EXPIRED);
    }

    /** Returns whether the files for {@code use} are unusable, so that the previous certificates remain. */
    public boolean isReloadFailing(CertificateUse use) {
        return watches.stream().anyMatch(watch -> watch.source.use() == use && watch.failure.isPresent());
    }

    /** Describes all problems for the node's status, or returns an empty string. Does not block. */
    public String warning() {
        return watches.stream()
                .flatMap(watch -> watch.problems().stream())
                .map(Problem::text)
                .collect(Collectors.joining("; "));
    }

    @Override
    public void close() {
        scheduler.shutdownNow();
    }

    /** The state of one source. The fields that are not volatile are confined to the polling thread. */
    private final class Watch {
        final CertificateSource source;
        volatile Optional<String> failure = Optional.empty();
        private List<String> seenContent = List.of();
        private List<String> loadedContent = List.of(); // The files may have changed since the source read them.
        private List<Problem> reported = List.of();

        Watch(CertificateSource source) {
            this.source = source;
        }

        void poll(Listener listener) {
            List<String> content = source.files().stream().map(this::digest).toList();
            if (content.equals(loadedContent)) {
                failure = Optional.empty();
            } else if (content.equals(seenContent) && reload(listener)) {
                loadedContent = content;
            }
            seenContent = content;
            reportChanges(listener);
        }

        /** Identifies a file's content. A modification time would miss a file that was moved into place. */
        private String digest(Path file) {
            try (InputStream in = Files.newInputStream(file)) {
                return Sha256.hex(in);
            } catch (IOException e) {
                return "unreadable"; // The reload reports the cause.
            }
        }

        private boolean reload(Listener listener) {
            List<LoadedCertificate> before = source.certificates();
            try {
                source.reload(clock.instant());
            } catch (IOException | RuntimeException e) { // The parser of keys also throws unchecked exceptions.
                failure = Optional.of(FailureText.of(e));
                return false;
            }
            failure = Optional.empty();
            List<LoadedCertificate> after = source.certificates();
            if (!before.isEmpty() && !before.equals(after)) {
                log.info("{} loaded new certificates: {}", nodeName, describe(after));
                // Routine renewals have no event, because frequent ones would displace all other events.
                if (!authorities(before).equals(authorities(after))) {
                    String text = nodeName + " loaded new authorities for " + peers();
                    listener.onEvent("info", text, describe(after));
                }
            }
            return true;
        }

        private List<LoadedCertificate> authorities(List<LoadedCertificate> certificates) {
            return certificates.stream()
                    .filter(certificate -> certificate.role() != Role.LEAF)
                    .toList();
        }

        private String describe(List<LoadedCertificate> certificates) {
            return certificates.stream()
                    .map(certificate -> (certificate.role() == Role.SPARE ? "The spare " : "The ") + certificate.name()
                            + " is valid until " + certificate.expiresAt() + ".")
                    .collect(Collectors.joining(" "));
        }

        private String peers() {
            return source.use().peers();
        }

        List<Problem> problems() {
            Instant now = clock.instant();
            List<Problem> problems = new ArrayList<>();
            for (LoadedCertificate certificate : source.certificates()) {
                State state = certificate.state(now);
                if (state.needsRenewal()) {
                    boolean expired = state == State.EXPIRED;
                    problems.add(new Problem(
                            expired ? "error" : "warn",
                            nodeName + "'s " + certificate.name() + (expired ? " expired at " : " expires at ")
                                    + certificate.expiresAt()));
                }
            }
            failure.ifPresent(cause -> problems.add(new Problem(
                    "warn", nodeName + " cannot load its certificate files for " + peers() + ": " + cause)));
            return problems;
        }

        private void reportChanges(Listener listener) {
            List<Problem> problems = problems();
            for (Problem problem : problems) {
                if (!reported.contains(problem)) {
                    String advice = "The node keeps its certificates until it finds valid new ones in "
                            + source.files().stream().map(Path::toString).collect(Collectors.joining(", "))
                            + ". See docs/how-to/secure.md.";
                    log.warn("{}. {}", problem.text(), advice);
                    listener.onEvent(problem.level(), problem.text(), advice);
                }
            }
            if (problems.isEmpty() && !reported.isEmpty()) {
                String text = nodeName + "'s certificates for " + peers() + " need no more attention";
                listener.onEvent("info", text, describe(source.certificates()));
            }
            reported = problems;
        }
    }
}
