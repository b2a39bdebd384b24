package io.shareddb.cluster.bootstrap;

import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.MemberDirectory;
import io.shareddb.cluster.member.StateStore;
import io.shareddb.cluster.peer.Failures;
import io.shareddb.cluster.peer.JoinRequest;
import io.shareddb.cluster.peer.JoinResult;
import io.shareddb.cluster.peer.OperationClient;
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
final class Joining {
    private static final Logger log = LoggerFactory.getLogger(Joining.class);

    private final LocalNode local;
    private final Member own;
    private final String clusterName;
    private final OperationClient client;
    private final StateStore store;
    private final LogBeginning beginning;

    Joining(
            LocalNode local,
            Member own,
            String clusterName,
            OperationClient client,
            StateStore store,
            LogBeginning beginning) {
        this.local = local;
        this.own = own;
        this.clusterName = clusterName;
        this.client = client;
        this.store = store;
        this.beginning = beginning;
    }

    /**
     * Sends a join request to each member in turn until one succeeds. Blocks while waiting for the responses.
     *
     * @param empty whether this node's engine holds no data
     */
    FormationStep join(List<Member> members, boolean empty) {
        List<String> problems = new ArrayList<>();
        for (Member member : members) {
            try {
                JoinResult result = client.join(member.api(), new JoinRequest(clusterName, own, empty, false))
                        .toCompletableFuture()
                        .join();
                if (result.start() != null) {
                    beginning.at(result.start().read());
                }
                MemberDirectory.remember(store, result.members());
                local.markJoined(result.formation());
                log.info(
                        "{} was admitted by {}; the members are at {}",
                        own.id(),
                        result.formation().clusterName(),
                        result.members().stream().map(Member::describe).toList());
                return new FormationStep.Formed(result.formation());
            } catch (CompletionException e) {
                problems.add(member.describe() + ": " + Failures.cause(e).getMessage());
            } catch (IOException e) {
                return new FormationStep.Refused(
                        "cannot create the Raft log of " + own.describe() + ": " + e.getMessage());
            }
        }
        return new FormationStep.Waiting(
                "waiting for admission to a cluster that formed without this node; " + problems);
    }
}
