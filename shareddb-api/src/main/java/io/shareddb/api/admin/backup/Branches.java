package io.shareddb.api.admin.backup;

import io.shareddb.api.admin.metadata.MetadataStore;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import java.io.IOException;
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
    private static final int MAX_BRANCHES = PastStates.MAX_ENGINES - 2;

    private final PastStates states;
    private final String node;
    private final Semaphore free = new Semaphore(MAX_BRANCHES);
    private final List<Running> running = new CopyOnWriteArrayList<>();

    public record Branch(
            String id,
            String node,
            @Nullable String seq,
            String host,
            int port,
            String user,
            String password,
            String expiresAt) {}

    private record Running(Branch branch, PastState state) {}

    Branches(PastStates states, String node) {
        this.states = states;
        this.node = node;
    }

    /** Creates a branch and returns its id. Blocks until the branch is ready. */
    public String create(RestorePoint point, Duration life, Job job) throws IOException, InterruptedException {
        if (!free.tryAcquire()) {
            throw new IOException(node + " already has " + MAX_BRANCHES + " branches; delete one first");
        }
        PastState state = null;
        try {
            state = states.build(point, job);
            Credentials account = state.engine().addAccount("branch", "ALL");
            state.engine().execute("DROP DATABASE IF EXISTS " + MetadataStore.DATABASE);
            job.commit("Opening the branch");
            EngineAccess access = state.engine().access();
            String id = "branch-" + UUID.randomUUID().toString().substring(0, 6);
            running.add(new Running(
                    new Branch(
                            id,
                            node,
                            point.seqText(),
                            access.host(),
                            access.port(),
                            account.user(),
                            account.password(),
                            Instant.now()
                                    .plus(life)
                                    .truncatedTo(ChronoUnit.MILLIS)
                                    .toString()),
                    state));
            return id;
        } catch (IOException | InterruptedException | RuntimeException e) {
            Optional.ofNullable(state).ifPresent(PastState::close);
            free.release();
            throw e;
        }
    }

    public List<Branch> list() {
        return running.stream().map(Running::branch).toList();
    }

    public void delete(String id) {
        end(one -> one.branch().id().equals(id));
    }

    void deleteExpired(Instant now) {
        end(one -> Instant.parse(one.branch().expiresAt()).isBefore(now)
                || !one.state().engine().alive());
    }

    private void end(Predicate<Running> which) {
        for (Running one : List.copyOf(running)) {
            if (which.test(one) && running.remove(one)) {
                one.state().close();
                free.release();
            }
        }
    }
}
