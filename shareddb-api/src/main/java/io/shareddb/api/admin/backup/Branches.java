package io.shareddb.api.admin.backup;

import io.shareddb.api.admin.backup.PointInTimeInstances.PointInTimeInstance;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The branches of this node. A branch is deleted when it expires or the node stops. Thread-safe. */
public final class Branches {
    /** Leaves two scratch engines available for restores. */
    private static final int MAX_BRANCHES = PointInTimeInstances.MAX_ENGINES - 2;

    private final PointInTimeInstances instances;
    private final String node;
    private final Semaphore permits = new Semaphore(MAX_BRANCHES);
    private final List<RunningBranch> running = new CopyOnWriteArrayList<>();

    public record Branch(
            String id,
            String node,
            @Nullable String seq,
            String host,
            int port,
            String user,
            String password,
            String expiresAt) {}

    private record RunningBranch(Branch branch, PointInTimeInstance instance, long expiryNanos) {}

    Branches(PointInTimeInstances instances, String node) {
        this.instances = instances;
        this.node = node;
    }

    /** Refuses a dry run if no further branch is allowed. */
    public void requireRoom() {
        if (permits.availablePermits() == 0) {
            throw new ProblemException(Problem.conflict(noRoom()));
        }
    }

    private String noRoom() {
        return node + " already has " + MAX_BRANCHES + " branches; delete one first";
    }

    /** Creates a branch and returns its id. Blocks until the branch is ready. */
    public String create(RestorePoint point, Duration lifetime, BackupJob job)
            throws IOException, InterruptedException {
        if (!permits.tryAcquire()) {
            throw new IOException(noRoom());
        }
        PointInTimeInstance instance = null;
        try {
            instance = instances.build(point, job);
            instance.requireExact(List.of());
            Credentials account = instance.engine().openAsBranch();
            job.beginUncancellable("Opening the branch");
            InetSocketAddress address = instance.engine().address();
            String id = "branch-" + UUID.randomUUID().toString().substring(0, 6);
            running.add(new RunningBranch(
                    new Branch(
                            id,
                            node,
                            point.seqText(),
                            address.getHostString(),
                            address.getPort(),
                            account.user(),
                            account.password(),
                            Instant.now()
                                    .plus(lifetime)
                                    .truncatedTo(ChronoUnit.MILLIS)
                                    .toString()),
                    instance,
                    System.nanoTime() + lifetime.toNanos()));
            return id;
        } catch (IOException | InterruptedException | RuntimeException e) {
            Optional.ofNullable(instance).ifPresent(PointInTimeInstance::close);
            permits.release();
            throw e;
        }
    }

    public List<Branch> list() {
        return running.stream().map(RunningBranch::branch).toList();
    }

    public void delete(String id) {
        deleteIf(entry -> entry.branch().id().equals(id));
    }

    void deleteExpired() {
        deleteIf(entry -> System.nanoTime() - entry.expiryNanos() > 0
                || !entry.instance().engine().isAlive());
    }

    private void deleteIf(Predicate<RunningBranch> condition) {
        for (RunningBranch entry : List.copyOf(running)) {
            if (condition.test(entry) && running.remove(entry)) {
                entry.instance().close();
                permits.release();
            }
        }
    }
}
