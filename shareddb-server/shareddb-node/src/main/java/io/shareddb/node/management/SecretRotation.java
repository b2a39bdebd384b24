package io.shareddb.node.management;

import io.shareddb.cluster.secret.RotationView;
import io.shareddb.cluster.secret.SecretState;
import io.shareddb.cluster.secret.SecretState.Stage;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.log.io.FailureText;
import io.shareddb.node.tls.NodeTrust;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads the files of the cluster secret, and takes this node through the stages of a rotation. {@link RotationView}
 * makes the decisions. Thread-safe.
 */
public final class SecretRotation implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SecretRotation.class);
    private static final int POLL_SECONDS = 2;

    /** A write that began with the previous secret may commit after the first pass, so further passes follow. */
    private static final int REQUIRED_PASSES = 3;

    private final String nodeName;
    private final NodeTrust trust;
    private final Cluster cluster;
    private final ScheduledExecutorService scheduler =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.factory("secret-rotation"));
    private volatile Optional<String> fileProblem = Optional.empty();
    private volatile Optional<String> obstacle = Optional.empty();
    private volatile int passes; // The consecutive re-encryptions. Only the polling thread writes this field.
    private Optional<String> lastFileProblem = Optional.empty(); // Confined to the polling thread.

    /** The cluster operations that a rotation needs. All methods may block. */
    interface Cluster {
        /** Asks all other members for their secrets. Returns empty while this node does not know the members. */
        Optional<RotationView> view(SecretState own);

        boolean isLeader();

        /** Encrypts all stored data with the secret in use. Throws if the cluster has no leader. */
        void reencrypt();

        /** Records an event for administrators. */
        void announce(String text, String detail);
    }

    SecretRotation(String nodeName, NodeTrust trust, Cluster cluster) {
        this.nodeName = nodeName;
        this.trust = trust;
        this.cluster = cluster;
    }

    void start() {
        var _ = scheduler.scheduleWithFixedDelay(this::poll, POLL_SECONDS, POLL_SECONDS, TimeUnit.SECONDS);
    }

    /** Runs one step. Calls must not overlap. */
    void poll() {
        try {
            reload();
            SecretState own = trust.state();
            if (own.stage() != Stage.SINGLE && own.stage() != Stage.COMPLETE) {
                cluster.view(own).ifPresent(this::advance);
            }
        } catch (RuntimeException e) { // For example, the leader has changed.
            log.debug("{} will retry a step of the secret's rotation", nodeName, e);
            obstacle = Optional.of(FailureText.of(e));
            passes = 0;
        }
    }

    private void reload() {
        SecretState before = trust.state();
        Optional<String> problem = Optional.empty();
        try {
            trust.reload();
        } catch (IOException e) {
            problem = Optional.of(nodeName + " cannot load its changed CLUSTER_SECRET: " + FailureText.of(e));
        }
        // A file that is being written may be unusable for one poll.
        Optional<String> lasting = problem.equals(lastFileProblem) ? problem : Optional.empty();
        if (!lasting.equals(fileProblem)) {
            lasting.ifPresent(text -> log.warn("{}. See docs/how-to/secure.md.", text));
        }
        fileProblem = lasting;
        lastFileProblem = problem;
        if (!trust.state().withEngine(before.engine()).equals(before)) {
            log.info(
                    "{} loaded its cluster secrets: stage={}",
                    nodeName,
                    trust.state().stage());
            obstacle = Optional.empty();
            passes = 0;
        }
    }

    private void advance(RotationView view) {
        obstacle = view.obstacle();
        if (view.mayReencrypt()) {
            reencrypt(view.own().stage());
        } else {
            passes = 0;
        }
        Stage next = view.nextStage(passes >= REQUIRED_PASSES);
        if (next == view.own().stage()) {
            return;
        }
        trust.enter(next);
        passes = 0;
        log.info("{} continues the rotation of the cluster secret: stage={}", nodeName, next);
        if (next == Stage.COMPLETE && cluster.isLeader()) {
            cluster.announce(
                    "No node accepts the previous CLUSTER_SECRET any more",
                    "All " + view.reachable().size() + " members have confirmed it. Remove CLUSTER_SECRET_PREVIOUS.");
        }
    }

    /** Repeats the encryption, because a member that is unreachable may still write with the previous secret. */
    private void reencrypt(Stage stage) {
        boolean isLeader = cluster.isLeader();
        if (stage == Stage.SPARE && passes >= REQUIRED_PASSES && !isLeader) {
            return; // This stage can last indefinitely.
        }
        cluster.reencrypt();
        int completed = passes + 1;
        passes = completed;
        if (completed == REQUIRED_PASSES && stage == Stage.SWITCHED && isLeader) {
            cluster.announce(
                    "Secrets are encrypted with the current CLUSTER_SECRET",
                    "All reachable nodes use it, so CLUSTER_SECRET_PREVIOUS can be removed.");
        }
    }

    /**
     * Says why another secret than {@code CLUSTER_SECRET} may still work, or returns an empty string. Does not block.
     * The cluster's health merges equal texts of several nodes.
     */
    public String warning() {
        SecretState own = trust.state();
        List<String> warnings = new ArrayList<>();
        fileProblem.ifPresent(warnings::add);
        switch (own.stage()) {
            case SINGLE, COMPLETE -> {}
            case SPARE ->
                warnings.add(nodeName + " also accepts CLUSTER_SECRET_PREVIOUS"
                        + (passes >= REQUIRED_PASSES ? ", which no stored data needs" : ""));
            case INTRODUCED, SWITCHED, RETIRED -> {
                warnings.add("the previous CLUSTER_SECRET may still work");
                obstacle.ifPresent(warnings::add);
            }
        }
        if (own.engineDiffers()) {
            warnings.add("the engine of " + nodeName + " needs a restart to "
                    + (own.engine().containsAll(own.operatorSecrets()) ? "forget the previous" : "load the new")
                    + " secret");
        }
        return String.join("; ", warnings);
    }

    @Override
    public void close() {
        scheduler.shutdownNow();
    }
}
