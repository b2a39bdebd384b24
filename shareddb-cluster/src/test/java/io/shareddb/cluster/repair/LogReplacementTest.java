package io.shareddb.cluster.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.MemoryStateStore;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.cluster.member.StateException;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.peer.OperationException;
import io.shareddb.cluster.peer.OperationService.RemoveRequest;
import io.shareddb.cluster.peer.PeerStatus;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class LogReplacementTest {
    private final MemoryStateStore disk = new MemoryStateStore();
    private LocalNode local = LocalNode.open(disk, "node1");
    private final List<PeerStatus> peers = new ArrayList<>();
    private final List<RemoveRequest> requests = new ArrayList<>();
    private final List<RestartRequiredException> replaced = new ArrayList<>();
    private Optional<String> refusal = Optional.empty();
    private boolean leaderResponds = true;
    private int stepDownCount;

    LogReplacementTest() {
        Membership formation = new Membership(
                "c1",
                "shop",
                List.of(new Member(local.id(), "node1", "127.0.0.1", 3307, 7071, 8008, NodeKind.FULL)),
                null,
                List.of());
        local.acceptPlan(formation);
        local.markFormed(formation);
    }

    private LogReplacement replacement() {
        return new LogReplacement(local, () -> peers, this::remove, () -> stepDownCount++, replaced::add);
    }

    private CompletionStage<RemoveRequest> remove(PeerAddress leader, RemoveRequest request) {
        requests.add(request);
        if (!leaderResponds) {
            return new CompletableFuture<>();
        }
        return refusal.<CompletionStage<RemoveRequest>>map(
                        reason -> CompletableFuture.failedFuture(new OperationException(reason)))
                .orElseGet(() -> CompletableFuture.completedFuture(request));
    }

    private void addPeer(boolean writable) {
        Member member = new Member(new NodeId("b"), "node2", "127.0.0.1", 3308, 7073, 8009, NodeKind.FULL);
        NodeStatus status = new NodeStatus(
                writable ? NodeState.LEADING : NodeState.FOLLOWING,
                "",
                1,
                null,
                writable,
                true,
                9,
                9,
                0,
                1,
                null,
                null,
                null);
        peers.add(new PeerStatus(member, true, status, Duration.ZERO, ""));
    }

    @Test
    void sendsNoRequestWhileLogIsUsable() {
        addPeer(true);
        LogReplacement replacement = replacement();
        replacement.tick();
        replacement.onRemoved();
        assertThat(requests).isEmpty();
        assertThat(replaced).isEmpty();
        assertThat(replacement.status()).isEmpty();
    }

    @Test
    void idIsRetiredOnceClusterHasRemovedIt() {
        LogReplacement replacement = replacement();
        replacement.request("file x is damaged at offset 7");
        replacement.tick();
        assertThat(requests).isEmpty();
        assertThat(replacement.status().orElseThrow())
                .contains("file x is damaged at offset 7", "waiting for a leader");
        addPeer(false);
        replacement.tick();
        assertThat(requests).isEmpty();

        peers.clear();
        addPeer(true);
        refusal = Optional.of("only 1 of 2 voters are reachable");
        replacement.tick();
        assertThat(replacement.status().orElseThrow())
                .contains("node2 has not removed the old id yet: only 1 of 2 voters are reachable");
        assertThat(LocalNode.open(disk, "node1").id()).isEqualTo(local.id());

        refusal = Optional.empty();
        replacement.tick();
        replacement.tick();
        assertThat(requests)
                .hasSize(2)
                .containsOnly(new RemoveRequest(local.id().value(), false, "file x is damaged at offset 7"));
        assertThat(replaced).hasSize(1);
        assertThat(stepDownCount).isEqualTo(4);
        LocalNode next = LocalNode.open(disk, "node1");
        assertThat(next.id()).isNotEqualTo(local.id());
        assertThat(next.isRejoining()).isTrue();
    }

    @Test
    void replacementResumesAfterRestart() {
        addPeer(true);
        leaderResponds = false;
        replacement().request("no log");
        LogReplacement beforeRestart = replacement();
        beforeRestart.tick();
        beforeRestart.tick();
        assertThat(requests).as("one request at a time").hasSize(1);

        local = LocalNode.open(disk, "node1");
        LogReplacement afterRestart = replacement();
        assertThat(afterRestart.isRequested()).isTrue();
        afterRestart.onRemoved(); // The node learned this from its log or from a peer.
        afterRestart.onRemoved();
        assertThat(replaced).hasSize(1);
    }

    @Test
    void failedDiskWriteIsRetried() {
        addPeer(true);
        LogReplacement replacement = replacement();
        disk.beforeWrite = name -> {
            throw new StateException("node.json: cannot be written");
        };
        replacement.request("no log");
        replacement.tick();
        assertThat(requests).as("the request must be durable before it is sent").isEmpty();
        assertThat(replacement.status().orElseThrow()).contains("cannot be written");
        disk.beforeWrite = name -> {};
        replacement.tick();
        assertThat(replaced).hasSize(1);
    }

    @Test
    void logIsKeptUntilTheNewIdIsDurable() {
        LogReplacement replacement = replacement();
        replacement.request("no log");
        disk.beforeWrite = name -> {
            throw new StateException("node.json: cannot be written");
        };

        replacement.onRemoved();
        assertThat(replaced).isEmpty();

        disk.beforeWrite = name -> {};
        replacement.onRemoved();
        assertThat(replaced).hasSize(1);
        assertThat(LocalNode.open(disk, "node1").id()).isNotEqualTo(local.id());
    }
}
