package io.shareddb.cluster.bootstrap;

import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.MemberDirectory;
import io.shareddb.cluster.member.StateStore;
import io.shareddb.cluster.peer.OperationClient;
import io.shareddb.cluster.peer.OperationClient.JoinRequest;
import io.shareddb.cluster.peer.OperationClient.JoinResult;
import io.shareddb.log.io.Failures;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins a new node to an existing cluster. The cluster either formed without the node, or knew it under another id
 * before the node lost its disk. Not thread-safe.
 *
 * <p>Joining can be interrupted and retried at any point. The leader admits the same id only once, and the node starts
 * its Raft log only after it has persisted its membership.
 */
final class ClusterJoiner {
    private static final Logger log = LoggerFactory.getLogger(ClusterJoiner.class);

    private final LocalNode localNode;
    private final Member self;
    private final String clusterName;
    private final OperationClient client;
    private final StateStore store;
    private final LogInitializer logInitializer;

    ClusterJoiner(
            LocalNode localNode,
            Member self,
            String clusterName,
            OperationClient client,
            StateStore store,
            LogInitializer logInitializer) {
        this.localNode = localNode;
        this.self = self;
        this.clusterName = clusterName;
        this.client = client;
        this.store = store;
        this.logInitializer = logInitializer;
    }

    /**
     * Sends a join request to each member in turn until one succeeds. Blocks while waiting for the responses.
     *
     * @param engineEmpty whether this node's engine holds no data
     */
    BootstrapStatus join(List<Member> members, boolean engineEmpty) {
        List<String> problems = new ArrayList<>();
        for (Member member : members) {
            try {
                JoinResult result = client.join(
                                member.clusterAddress(), new JoinRequest(clusterName, self, engineEmpty, false))
                        .toCompletableFuture()
                        .join();
                if (result.start() != null) {
                    logInitializer.startAt(result.start().toLogStart());
                }
                MemberDirectory.save(store, result.members());
                localNode.markJoined(result.formation());
                log.info(
                        "{} was admitted by {}; the members are at {}",
                        self.id(),
                        result.formation().clusterName(),
                        result.members().stream().map(Member::describe).toList());
                return new BootstrapStatus.Formed(result.formation());
            } catch (CompletionException e) {
                problems.add(member.describe() + ": " + Failures.unwrap(e).getMessage());
            } catch (IOException e) {
                return new BootstrapStatus.Refused(
                        "cannot create the Raft log of " + self.describe() + ": " + e.getMessage());
            }
        }
        return new BootstrapStatus.Waiting(
                "waiting for admission to a cluster that formed without this node; " + problems);
    }
}
