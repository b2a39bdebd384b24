package io.shareddb.cluster.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.MemoryStateStore;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.member.RecoveryPlan;
import io.shareddb.cluster.member.StateException;
import io.shareddb.cluster.peer.NodeStatus;
import io.shareddb.cluster.recovery.ReplicaPromotion.Candidate;
import io.shareddb.cluster.role.reconcile.PersistentRoleState;
import io.shareddb.cluster.role.reconcile.ReplicaCopy;
import io.shareddb.engine.role.NodeState;
import io.shareddb.log.NodeId;
import io.shareddb.log.Position;
import io.shareddb.log.position.WriteOrder;
import io.shareddb.log.raft.internal.EntryKind;
import io.shareddb.log.segment.DirectoryDisk;
import io.shareddb.log.segment.Disk;
import io.shareddb.log.segment.SegmentLog;
import io.shareddb.log.segment.TermStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests recoveries on the files of stopped nodes. The cluster has four full voters, a witness and two replicas. */
class RecoveryTest {
    private final List<Node> nodes = new ArrayList<>();
    private final List<Survivor> opened = new ArrayList<>();
    private final Node first = addNode(NodeKind.FULL);
    private final Node second = addNode(NodeKind.FULL);
    private final Node witness = addNode(NodeKind.WITNESS);
    private final Node replica = addNode(NodeKind.REPLICA);
    private final Node otherReplica = addNode(NodeKind.REPLICA);

    @TempDir
    Path directory;

    private record Node(Member member, MemoryStateStore store) {
        NodeId id() {
            return member.id();
        }
    }

    RecoveryTest() {
        addNode(NodeKind.FULL);
        addNode(NodeKind.FULL);
    }

    @AfterEach
    void closeSurvivors() throws IOException {
        for (Survivor survivor : opened) {
            survivor.close();
        }
        opened.clear();
    }

    @Test
    void logWithTheNewestTermIsChosenOverALongerOne() throws IOException {
        writeLog(first, 1, 1, 1);
        writeLog(second, 1, 2);

        RecoveryPlan plan = plan(first, second).plan();

        assertThat(plan.chosen()).isEqualTo(second.id());
        assertThat(plan.term()).isEqualTo(3);
    }

    @Test
    void interruptedRecoveryResumesOnlyWithTheSameNodesAndKeepsTheLongerLog() throws IOException {
        writeLog(first, 1);
        writeLog(second, 1, 1);
        Recovery interrupted = plan(first, second);
        second.store().beforeWrite = name -> {
            if (name.equals("cluster")) {
                throw new StateException("the machine lost power");
            }
        };
        assertThatThrownBy(interrupted::apply).hasMessage("the machine lost power");
        second.store().beforeWrite = name -> {};

        assertThatThrownBy(() -> LocalNode.open(first.store(), "node0")).hasMessageContaining("was not finished");
        assertRefused("expected: the same directories", first);
        Recovery resumed = plan(second, first);
        resumed.apply();

        assertThat(resumed.resumes()).isTrue();
        assertThat(resumed.plan()).isEqualTo(interrupted.plan());
        assertThat(resumed.survivors())
                .extracting(Survivor::lastPosition)
                .containsExactly(new Position(2, 3), new Position(1, 1));
        assertThat(resumed.chosen().members().all()).containsExactly(first.id(), second.id());
        for (Node node : List.of(first, second)) {
            assertThat(LocalNode.open(node.store(), node.member().name())
                            .formedCluster()
                            .map(Membership::clusterId))
                    .contains("next");
        }
        assertRefused("no recovery is needed", first, second);
    }

    @Test
    void nodesOfTwoClustersAreRefused() throws IOException {
        writeLog(first, 1);
        writeLog(second, 1);
        LocalNode.moveToCluster(second.store(), "lost", "other");

        assertRefused("expected: nodes of one cluster", first, second);
    }

    @Test
    void twoCopiesOfOneNodeAreRefused() throws IOException {
        writeLog(first, 1);
        Survivor survivor = plan(first).chosen();

        assertThatThrownBy(() -> Recovery.of(List.of(survivor, survivor), Set.of(), "next", "noon"))
                .hasMessageContaining("is another copy of");
    }

    @Test
    void replicaBecomesAVoterOnlyIfItIsTheOnlySurvivor() throws IOException {
        writeLog(first, 1);
        writeLog(replica, 1);

        assertRefused(replica.id() + " was not a voter", first, replica);
        plan(replica).apply();

        closeSurvivors();
        try (Disk disk = DirectoryDisk.open(logOf(replica))) {
            assertThat(TermStore.open(disk).state().orElseThrow().voting()).isTrue();
        }
    }

    @Test
    void nodeWithoutAUsableEngineIsChosenIfItsLogHasAllData() throws IOException {
        writeLog(witness, 1);

        assertThat(plan(witness).plan().voters()).containsExactly(witness.id());
    }

    @Test
    void nodeWithoutAUsableEngineIsRefusedIfItsLogLacksTheAdoptedData() throws IOException {
        for (Node node : List.of(witness, second)) {
            writeLog(node, formation(first.id()), 1);
        }
        new PersistentRoleState(second.store()).startReseed("it has diverged");

        assertRefused("it is a witness", witness);
        assertRefused("its engine must be reseeded (it has diverged)", second);
    }

    @Test
    void replicaSetMemberIsRefusedUntilItsCopyIsComplete() throws IOException {
        writeLog(first, 1);

        new ReplicaCopy(false).write(first.store());
        assertRefused("has not finished copying", first);

        new ReplicaCopy(true).write(first.store());
        assertThat(plan(first).plan().chosen()).isEqualTo(first.id());
    }

    @Test
    void logWithAMissingSegmentIsRefusedUntilTheFileIsRestored() throws IOException {
        writeLog(first, 1, 1);
        Path segment = logOf(first).resolve("00000000000000000001.segment");

        Path saved = Files.move(segment, directory.resolve("saved"));
        assertRefused("its Raft log cannot be used", first);

        Files.move(saved, segment);
        assertThat(plan(first).chosen().lastPosition()).isEqualTo(new Position(1, 2));
    }

    @Test
    void promotedReplicasContinueTheLongerLogAndAreFullNodesUntilTheirSettingChanges() throws IOException {
        writeLog(replica, 1);
        writeLog(otherReplica, 1, 2);
        RecoveryPlan plan = promotion(candidate(replica, 1, 1, 1), candidate(otherReplica, 2, 2, 2))
                .plan();

        Recovery.ofReplica(open(otherReplica), plan).apply();
        Recovery.ofReplica(open(replica), plan).apply();

        assertThat(open(otherReplica).members().voters()).containsExactly(replica.id(), otherReplica.id());
        assertThat(open(replica).membership().clusterId()).isEqualTo("next");
        assertThat(Stream.of(NodeKind.REPLICA, NodeKind.REPLICA, NodeKind.FULL, NodeKind.REPLICA)
                        .map(configured -> ReplicaPromotion.resolveKind(replica.store(), configured)))
                .containsExactly(NodeKind.FULL, NodeKind.FULL, NodeKind.FULL, NodeKind.REPLICA);
    }

    @Test
    void replicaThatReceivedEntriesAfterThePlanIsNotPromoted() throws IOException {
        RecoveryPlan plan = promotion(candidate(replica, 1, 1, 1), candidate(otherReplica, 1, 1, 1))
                .plan();

        for (Node node : List.of(replica, otherReplica)) {
            writeLog(node, 1, 1);
            assertThatThrownBy(() -> Recovery.ofReplica(open(node), plan)).hasMessageContaining("since the promotion");
        }
    }

    @Test
    void replicaThatCannotContinueTheChosenLogIsLeftOut() {
        Candidate chosen = candidate(replica, 2, 2, 900);
        Candidate compacted = new Candidate(chosen.member(), 2, 500, chosen.fork());

        assertThat(promotion(compacted, candidate(otherReplica, 2, 2, 499)).leftOut())
                .isEmpty();
        assertThat(promotion(compacted, candidate(otherReplica, 2, 2, 498)).leftOut())
                .hasSize(1);
        // The leader of term 3 may have committed entries of term 1 that the leader of term 2 never had.
        assertThat(promotion(chosen, candidate(otherReplica, 3, 1, 950)).leftOut())
                .hasSize(1);
    }

    @Test
    void replicaSetIsPromotedByItsEnginesAndNotByItsLogOrAClock() throws IOException {
        Candidate newerEngine = new Candidate(
                replica.member(), 1, 1, new RecoveryPlan.Fork(new Position(1, 1), null, 10, new WriteOrder(2, 5)));
        Candidate longerLog = new Candidate(
                otherReplica.member(), 1, 1, new RecoveryPlan.Fork(new Position(1, 2), null, 20, new WriteOrder(1, 6)));

        RecoveryPlan plan = promotion(newerEngine, longerLog).plan();

        assertThat(plan.voters()).containsExactly(replica.id());
        writeLog(replica, 1);
        new ReplicaCopy(false).write(replica.store());
        assertThatThrownBy(() -> Recovery.ofReplica(open(replica), plan)).hasMessageContaining("not finished copying");
    }

    @Test
    void interruptedPromotionResumesWithOneDirectory() throws IOException {
        writeLog(replica, 1);
        promotion(candidate(replica, 1, 1, 1), candidate(otherReplica, 1, 1, 1))
                .plan()
                .write(replica.store());

        plan(replica).apply();

        assertThat(open(replica).members().voters()).containsExactly(replica.id(), otherReplica.id());
    }

    @Test
    void warningDoesNotPreventThePromotionOfARestartedReplica() {
        var engine = new NodeStatus.EngineSummary("MariaDB", "11.4.5", 1, 3306);
        NodeStatus starting =
                new NodeStatus(NodeState.STARTING, "", 0, null, false, false, 0, 0, 0, 1, engine, null, null);

        assertThat(ReplicaPromotion.findObstacle(starting.withWarning("a certificate expires"), false))
                .isEmpty();
        assertThat(ReplicaPromotion.findObstacle(starting.withProgress("recovering"), false))
                .isPresent();
    }

    private static Candidate candidate(Node node, long term, long lastTerm, long lastIndex) {
        return new Candidate(node.member(), term, 1, new RecoveryPlan.Fork(new Position(lastTerm, lastIndex), 0L, 0));
    }

    private static ReplicaPromotion promotion(Candidate... candidates) {
        return ReplicaPromotion.of(List.of(candidates), Map.of(), "lost", "next", "noon");
    }

    private Survivor open(Node node) throws IOException {
        return reopen(node).get(0);
    }

    private Node addNode(NodeKind kind) {
        MemoryStateStore store = new MemoryStateStore();
        String name = "node" + nodes.size();
        Node node = new Node(new Member(LocalNode.open(store, name).id(), name, name, 3307, 7071, 8008, kind), store);
        nodes.add(node);
        return node;
    }

    private Membership formation(@Nullable NodeId adopted) {
        return new Membership("lost", "shop", nodes.stream().map(Node::member).toList(), adopted, List.of());
    }

    private Path logOf(Node node) {
        return directory.resolve(node.member().name());
    }

    private void writeLog(Node node, long... terms) throws IOException {
        writeLog(node, formation(null), terms);
    }

    /** Makes the node a member, whose log has one entry for each of {@code terms}. */
    private void writeLog(Node node, Membership formation, long... terms) throws IOException {
        LocalNode local = LocalNode.open(node.store(), node.member().name());
        local.acceptPlan(formation);
        local.markFormed(formation);
        List<NodeId> voters = formation.ids().stream()
                .filter(id -> !id.equals(replica.id()) && !id.equals(otherReplica.id()))
                .toList();
        try (Disk disk = DirectoryDisk.open(logOf(node));
                SegmentLog log =
                        SegmentLog.open(disk, 1024, Runnable::run, Position.START, false, (entry, location) -> {})) {
            for (long term : terms) {
                log.append(log.lastIndex() + 1, term, EntryKind.NEW_TERM, ByteBuffer.allocate(0));
            }
            log.sync();
            TermStore.open(disk)
                    .save(new TermStore.State(
                            "lost",
                            node.id(),
                            voters.contains(node.id()),
                            formation.ids(),
                            voters,
                            log.lastTerm(),
                            Optional.empty()));
        }
    }

    private Recovery plan(Node... survivors) throws IOException {
        return Recovery.of(reopen(survivors), Set.of(), "next", "noon");
    }

    /** Reopens the files, as each run of the command does. */
    private List<Survivor> reopen(Node... survivors) throws IOException {
        closeSurvivors();
        for (Node node : survivors) {
            String name = node.member().name();
            opened.add(Survivor.open(name, node.store(), logOf(node), directory.resolve(name + "-index"), List.of()));
        }
        return opened;
    }

    private void assertRefused(String reason, Node... survivors) {
        assertThatThrownBy(() -> plan(survivors))
                .isInstanceOf(RecoveryException.class)
                .hasMessageContaining(reason);
    }
}
