package io.shareddb.cluster.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.cluster.bootstrap.SimulatedNodes.Crash;
import io.shareddb.cluster.bootstrap.SimulatedNodes.Node;
import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.cluster.member.StateException;
import io.shareddb.cluster.peer.OperationClient.JoinResult;
import io.shareddb.engine.ContentDigest;
import io.shareddb.engine.EngineContent;
import io.shareddb.engine.EngineKind;
import io.shareddb.engine.PreviousOwner;
import io.shareddb.log.LogStart;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import io.shareddb.log.Position;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class BootstrapTest {
    @Test
    void newNodesFormOneCluster() {
        SimulatedNodes cluster = new SimulatedNodes(3, 3);
        cluster.nodes.forEach(Node::start);
        cluster.pollAll(4);
        Membership first = cluster.nodes.get(0).formed().orElseThrow();
        assertThat(first.members()).hasSize(3);
        assertThat(cluster.nodes).allMatch(node -> node.formed().orElseThrow().equals(first));
    }

    @Test
    void loneNodeFormsAClusterOfOne() {
        SimulatedNodes cluster = new SimulatedNodes(1, 1);
        cluster.nodes.forEach(Node::start);
        cluster.pollAll(1);
        assertThat(cluster.nodes.get(0).formed()).isPresent();
    }

    @Test
    void waitsUntilAllNodesAreReachable() {
        SimulatedNodes cluster = new SimulatedNodes(3, 3);
        cluster.nodes.get(0).start();
        cluster.nodes.get(1).start();
        cluster.pollAll(3);
        assertThat(cluster.nodes.get(0).formed()).isEmpty();
        assertThat(cluster.nodes.get(0).reason()).contains("2 of 3 nodes reachable");
        cluster.nodes.get(2).start();
        cluster.pollAll(4);
        assertThat(cluster.nodes).allMatch(node -> node.formed().isPresent());
    }

    @Test
    void memberRestartsWithoutItsPeers() {
        SimulatedNodes cluster = new SimulatedNodes(3, 3);
        cluster.nodes.forEach(Node::start);
        cluster.pollAll(4);
        cluster.nodes.forEach(Node::crash);
        cluster.nodes.get(1).start();
        cluster.pollAll(1);
        assertThat(cluster.nodes.get(1).formed()).isPresent();
    }

    @Test
    void anySequenceOfCrashesEndsInExactlyOneCluster() {
        for (long seed = 0; seed < 300; seed++) {
            runWithRandomCrashes(seed);
        }
    }

    /** Crashes nodes before and after disk writes, and restarts them in random order. */
    private static void runWithRandomCrashes(long seed) {
        Random random = new Random(seed);
        SimulatedNodes cluster = new SimulatedNodes(3, 3);
        int[] crashes = {6};
        for (Node node : cluster.nodes) {
            node.disk.beforeWrite = name -> maybeCrash(random, crashes);
            node.disk.afterWrite = name -> maybeCrash(random, crashes);
        }
        for (int round = 0; round < 200; round++) {
            List<Node> order = new ArrayList<>(cluster.nodes);
            Collections.shuffle(order, random);
            for (Node node : order) {
                if (!node.isRunning() && random.nextInt(3) == 0) {
                    node.start();
                }
                node.poll();
            }
        }
        Membership first = cluster.nodes.get(0).formed().orElseThrow(() -> new AssertionError("seed " + seed));
        assertThat(cluster.nodes)
                .as("seed %d", seed)
                .allMatch(node -> node.formed().isPresent()
                        && node.formed().get().clusterId().equals(first.clusterId()));
        assertThat(first.members()).as("seed %d", seed).hasSize(3);
    }

    private static void maybeCrash(Random random, int[] remaining) {
        if (remaining[0] > 0 && random.nextInt(4) == 0) {
            remaining[0]--;
            throw new Crash();
        }
    }

    private static SimulatedNodes formClusterOfThree() {
        SimulatedNodes cluster = new SimulatedNodes(4, 3);
        cluster.nodes.subList(0, 3).forEach(Node::start);
        cluster.pollAll(4);
        return cluster;
    }

    @Test
    void newNodeJoinsExistingCluster() {
        SimulatedNodes cluster = formClusterOfThree();
        Node lateNode = cluster.nodes.get(3);
        cluster.admitsNodes = false;
        lateNode.start();
        lateNode.poll();
        assertThat(lateNode.reason()).contains("formed without this node", "there is no leader now");
        cluster.admitsNodes = true;
        lateNode.poll();
        assertThat(lateNode.formed()).isEqualTo(cluster.nodes.get(0).formed());
        lateNode.crash();
        lateNode.start();
        assertThat(lateNode.formed())
                .as("after a restart")
                .isEqualTo(cluster.nodes.get(0).formed());
    }

    @Test
    void logOfJoiningNodeStartsAtClusterSnapshot() {
        SimulatedNodes cluster = formClusterOfThree();
        List<NodeId> ids = cluster.nodes.get(0).formed().orElseThrow().ids();
        cluster.start = JoinResult.Start.of(
                new LogStart(new Position(3, 40_000), Members.ofVoters(ids), ByteBuffer.wrap(new byte[] {1, 2, 3})));
        Node lateNode = cluster.nodes.get(3);
        lateNode.start();
        lateNode.poll();
        assertThat(cluster.logStartIndexes).containsExactly(40_000L);
        assertThat(lateNode.formed()).isPresent();
        LogStart read = cluster.start.toLogStart();
        assertThat(read.payload().remaining()).isEqualTo(3);
        assertThat(read.members()).isEqualTo(Members.ofVoters(ids));
    }

    @Test
    void nodeWhoseEngineHoldsDataDoesNotJoin() {
        SimulatedNodes cluster = formClusterOfThree();
        Node lateNode = cluster.nodes.get(3);
        lateNode.content = Optional.empty();
        lateNode.start();
        lateNode.poll();
        assertThat(lateNode.reason()).contains("the examination of its engine");
        lateNode.content = Optional.of(new EngineContent(List.of(new EngineContent.Database("shop", List.of(), 0, 1))));
        lateNode.poll();
        assertThat(lateNode.lastStatus.orElseThrow()).isInstanceOf(BootstrapStatus.Refused.class);
        assertThat(lateNode.reason()).contains("holds data that would be lost");
        assertThat(cluster.joined).isEmpty();
    }

    @Test
    void nodeThatCrashesWhileJoiningRetriesWithSameId() {
        for (int write = 0; write < 6; write++) {
            SimulatedNodes cluster = formClusterOfThree();
            Node lateNode = cluster.nodes.get(3);
            int[] remaining = {write};
            lateNode.disk.beforeWrite = name -> {
                if (remaining[0]-- == 0) {
                    throw new Crash();
                }
            };
            for (int start = 0; start < 3; start++) {
                lateNode.crash();
                lateNode.start();
                lateNode.poll();
            }
            assertThat(lateNode.formed())
                    .as("crash at write %s", write)
                    .isEqualTo(cluster.nodes.get(0).formed());
            assertThat(cluster.joined).hasSize(1);
        }
    }

    @Test
    void replicaCannotFormAClusterButCanJoinOne() {
        SimulatedNodes cluster = new SimulatedNodes(4, 3);
        cluster.nodes.get(0).kind = NodeKind.REPLICA;
        cluster.nodes.subList(0, 3).forEach(Node::start);
        cluster.pollAll(3);
        assertThat(cluster.nodes.get(0).reason()).contains("a replica cannot form one");
        assertThat(cluster.nodes.get(1).formed()).isEmpty();
        cluster.nodes.get(3).start();
        cluster.pollAll(5);
        assertThat(cluster.nodes).allMatch(node -> node.formed().isPresent());
        assertThat(cluster.nodes.get(1).formed().orElseThrow().members()).hasSize(3);
    }

    @Test
    void moreNewNodesThanClusterSizeFormNoCluster() {
        SimulatedNodes cluster = new SimulatedNodes(4, 3);
        cluster.nodes.forEach(Node::start);
        cluster.pollAll(4);
        assertThat(cluster.nodes).allMatch(node -> node.formed().isEmpty());
        assertThat(cluster.nodes.get(0).reason())
                .contains("more new nodes than CLUSTER_SIZE=3")
                .contains("node4");
    }

    @Test
    void nodesWithAnotherClusterNameAreIgnored() {
        SimulatedNodes cluster = new SimulatedNodes(3, 3);
        cluster.nodes.get(2).clusterName = "office";
        cluster.nodes.forEach(Node::start);
        cluster.pollAll(3);
        assertThat(cluster.nodes).allMatch(node -> node.formed().isEmpty());
        assertThat(cluster.nodes.get(0).reason()).contains("belongs to the cluster 'office'");
    }

    @Test
    void nodesWithAnotherSecretAreIgnored() {
        SimulatedNodes cluster = new SimulatedNodes(3, 3);
        cluster.nodes.get(2).secret = "other";
        cluster.nodes.forEach(Node::start);
        cluster.pollAll(3);
        assertThat(cluster.nodes).allMatch(node -> node.formed().isEmpty());
        assertThat(cluster.nodes.get(0).reason()).contains("CLUSTER_SECRET");
    }

    @Test
    void clusterSizeMismatchIsReported() {
        SimulatedNodes cluster = new SimulatedNodes(3, 3);
        cluster.nodes.get(2).clusterSize = 2;
        cluster.nodes.forEach(Node::start);
        cluster.nodes.get(0).poll();
        assertThat(cluster.nodes.get(0).reason()).contains("CLUSTER_SIZE=2");
    }

    @Test
    void memberThatLostItsClusterFileDoesNotStartAsAnEmptyNode() {
        SimulatedNodes cluster = new SimulatedNodes(1, 1);
        cluster.nodes.forEach(Node::start);
        cluster.pollAll(1);
        Node node = cluster.nodes.get(0);
        node.disk.delete("cluster");
        assertThatThrownBy(() -> LocalNode.open(node.disk, "node1"))
                .isInstanceOf(StateException.class)
                .hasMessageContaining("cluster.json");
    }

    @Test
    void memberThatLostItsIdDoesNotStart() {
        SimulatedNodes cluster = new SimulatedNodes(1, 1);
        cluster.nodes.forEach(Node::start);
        cluster.pollAll(1);
        Node node = cluster.nodes.get(0);
        node.disk.delete("node");
        assertThatThrownBy(() -> LocalNode.open(node.disk, "node1"))
                .isInstanceOf(StateException.class)
                .hasMessageContaining("node.json");
    }

    @Test
    void nodeThatDiscardedItsLogRejoinsUnderNewId() {
        for (int write = 0; write < 3; write++) {
            SimulatedNodes cluster = new SimulatedNodes(3, 3);
            cluster.nodes.forEach(Node::start);
            cluster.pollAll(4);
            Node node = cluster.nodes.get(2);
            NodeId former = discardLogAndId(node);
            node.start();
            assertThat(node.localNode().isRejoining()).isTrue();
            assertThat(node.localNode().formerIdentity()).contains(new LocalNode.FormerIdentity(former, "no log"));
            int[] remaining = {write};
            node.disk.beforeWrite = name -> {
                if (remaining[0]-- == 0) {
                    throw new Crash();
                }
            };
            node.poll();
            if (!node.isRunning()) {
                node.start();
                node.poll();
            }
            NodeId newId = node.localNode().id();
            assertThat(cluster.joined).as("crash at write %s", write).containsExactly(newId);
            assertThat(node.formed()).isEqualTo(cluster.nodes.get(0).formed());
            node.crash();
            node.start();
            assertThat(node.localNode().id()).isEqualTo(newId).isNotEqualTo(former);
            assertThat(node.localNode().isRejoining()).isFalse();
            assertThat(node.formed()).isPresent();
        }
    }

    private static NodeId discardLogAndId(Node node) {
        LocalNode local = node.localNode();
        local.markLogCreated();
        local.requestReplacement("no log");
        local.requestReplacement("and another reason");
        local.rotateId();
        assertThat(local.rotateId()).as("a repeated call").isNotEqualTo(local.id());
        assertThatThrownBy(() -> local.markRemoved("was removed")).isInstanceOf(StateException.class);
        NodeId former = local.id();
        node.crash();
        return former;
    }

    @Test
    void nodesThatAllDiscardedTheirLogsFormNoNewCluster() {
        SimulatedNodes cluster = new SimulatedNodes(4, 3);
        List<Node> formerMembers = cluster.nodes.subList(0, 3);
        formerMembers.forEach(Node::start);
        cluster.pollAll(4);
        formerMembers.forEach(BootstrapTest::discardLogAndId);
        cluster.nodes.forEach(Node::start);
        cluster.pollAll(5);
        assertThat(cluster.nodes).allMatch(node -> node.formed().isEmpty());
        assertThat(formerMembers.get(0).reason()).contains("a member of shop, to rejoin as a new node", "no log");
    }

    @Test
    void nodeAcceptsOnlyOnePlan() {
        SimulatedNodes cluster = new SimulatedNodes(1, 1);
        Node node = cluster.nodes.get(0);
        node.start();
        Membership first = new Membership("one", "shop", List.of(node.member()), null, List.of());
        Membership second = new Membership("two", "shop", List.of(node.member()), null, List.of());
        Bootstrap bootstrap = Objects.requireNonNull(node.bootstrap);
        assertThat(bootstrap.acceptPlan(first)).isEqualTo(first);
        assertThat(bootstrap.acceptPlan(second)).isEqualTo(first);
    }

    @Test
    void onlyEngineWithDataIsAdopted() {
        SimulatedNodes cluster = new SimulatedNodes(3, 3);
        cluster.nodes.get(1).content = Optional.of(content("shop", 120));
        cluster.nodes.forEach(Node::start);
        cluster.pollAll(4);
        assertThat(cluster.nodes)
                .allMatch(node -> cluster.nodes
                        .get(1)
                        .member()
                        .id()
                        .equals(node.formed().orElseThrow().adopted()));
    }

    @Test
    void singleNodeWaitsUntilItsEngineIsExamined() {
        SimulatedNodes cluster = new SimulatedNodes(1, 1);
        cluster.nodes.get(0).content = Optional.empty();
        cluster.nodes.forEach(Node::start);
        cluster.pollAll(1);
        assertThat(cluster.nodes.get(0).reason()).contains("the engine has not been examined yet on node1");
        cluster.nodes.get(0).content = Optional.of(EngineContent.EMPTY);
        cluster.pollAll(1);
        assertThat(cluster.nodes.get(0).formed()).isPresent();
    }

    @Test
    void noClusterFormsUntilEveryEngineIsExamined() {
        SimulatedNodes cluster = new SimulatedNodes(3, 3);
        cluster.nodes.get(2).content = Optional.empty();
        cluster.nodes.forEach(Node::start);
        cluster.pollAll(4);
        assertThat(cluster.nodes).allMatch(node -> node.formed().isEmpty());
        assertThat(cluster.nodes.get(0).reason()).contains("the engine has not been examined yet on node3");
        cluster.nodes.get(2).content = Optional.of(EngineContent.EMPTY);
        cluster.pollAll(4);
        assertThat(cluster.nodes).allMatch(node -> node.formed().isPresent());
    }

    @Test
    void twoEnginesWithDataBlockBootstrapAndAreCompared() {
        SimulatedNodes cluster = nodesWithConflictingData();
        cluster.nodes.forEach(Node::start);
        cluster.pollAll(4);
        assertThat(cluster.nodes).allMatch(node -> node.formed().isEmpty());
        assertThat(cluster.nodes)
                .allMatch(node -> node.reason()
                                .contains("node1 (shop: 1 table, about 120 rows) and node3 (office: 0 tables,"
                                        + " about 0 rows, shop: 1 table, about 80 rows). The engines differ:"
                                        + " database office is on node3 only;"
                                        + " rows of table shop.goods: 121 on node1, 81 on node3;"
                                        + " rows of table shop.price: same count, different values;"
                                        + " view shop.list is defined differently;"
                                        + " too large to compare in time: table shop.history")
                        && node.reason().contains("DELETED"))
                .noneMatch(node -> node.reason().contains("office.open"));
    }

    @Test
    void identicalDatabasesStillRequireAdoptSetting() {
        SimulatedNodes cluster = nodesWithConflictingData();
        cluster.nodes.get(2).digest = cluster.nodes.get(0).digest;
        cluster.nodes.forEach(Node::start);
        cluster.pollAll(4);
        assertThat(cluster.nodes)
                .allMatch(node -> node.formed().isEmpty()
                        && node.reason().contains("No difference was found")
                        && node.reason().contains("Set ADOPT=node1 or ADOPT=node3"));
    }

    @Test
    void comparisonProgressIsReported() {
        SimulatedNodes cluster = nodesWithConflictingData();
        cluster.nodes.get(2).digest = new ContentDigest(Map.of(), 12, 40, false);
        cluster.nodes.forEach(Node::start);
        cluster.pollAll(4);
        assertThat(cluster.nodes)
                .allMatch(node ->
                        node.reason().contains("The engines are being compared: node3 has read 12 of 40 tables"));
    }

    @Test
    void incompatibleEnginesFormNoCluster() {
        SimulatedNodes cluster = new SimulatedNodes(3, 3);
        cluster.nodes.get(1).engineKind = EngineKind.of("MySQL", "9.7.4");
        cluster.nodes.forEach(Node::start);
        cluster.pollAll(4);
        assertThat(cluster.nodes)
                .allMatch(node -> node.formed().isEmpty()
                        && node.reason()
                                .contains("the engines are incompatible: node1 has MariaDB 11.4.5, node2 has MySQL"
                                        + " 9.7.4, node3 has MariaDB 11.4.5"));
        cluster.nodes.get(1).engineKind = EngineKind.of("MariaDB", "10.11.14-MariaDB-log");
        cluster.pollAll(4);
        assertThat(cluster.nodes).allMatch(node -> node.formed().isEmpty());
        cluster.nodes.get(1).engineKind = EngineKind.of("MariaDB", "11.4.9-MariaDB");
        cluster.pollAll(4);
        assertThat(cluster.nodes)
                .as("a different patch version")
                .allMatch(node -> node.formed().isPresent());
    }

    @Test
    void namedDatabaseIsAdopted() {
        SimulatedNodes cluster = nodesWithConflictingData();
        cluster.nodes.forEach(node -> node.adopt = "node3");
        cluster.nodes.forEach(Node::start);
        cluster.pollAll(4);
        assertThat(cluster.nodes)
                .allMatch(node -> cluster.nodes
                        .get(2)
                        .member()
                        .id()
                        .equals(node.formed().orElseThrow().adopted()));
    }

    @Test
    void adoptSettingMustMatchOnAllNodes() {
        SimulatedNodes cluster = nodesWithConflictingData();
        cluster.nodes.get(0).adopt = "node3";
        cluster.nodes.forEach(Node::start);
        cluster.pollAll(4);
        assertThat(cluster.nodes).allMatch(node -> node.formed().isEmpty());
        assertThat(cluster.nodes.get(0).reason()).contains("ADOPT is not the same on all nodes");
    }

    @Test
    void adoptingNodeWithoutDataIsRefused() {
        SimulatedNodes cluster = nodesWithConflictingData();
        cluster.nodes.forEach(node -> node.adopt = "node2");
        cluster.nodes.forEach(Node::start);
        cluster.pollAll(4);
        assertThat(cluster.nodes).allMatch(node -> node.formed().isEmpty());
        assertThat(cluster.nodes.get(0).reason()).contains("ADOPT=node2, but the engine of that node holds no data");
    }

    @Test
    void dataWrittenAfterPlanningIsNotDiscarded() {
        SimulatedNodes cluster = new SimulatedNodes(1, 1);
        Node node = cluster.nodes.get(0);
        node.content = Optional.of(content("shop", 1));
        node.start();
        Bootstrap bootstrap = Objects.requireNonNull(node.bootstrap);
        assertThatThrownBy(() ->
                        bootstrap.acceptPlan(new Membership("one", "shop", List.of(node.member()), null, List.of())))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("the engine holds data (expected: none)");
    }

    @Test
    void nodeJoinsOnlyIfItsEngineBelongedToTheSameCluster() {
        SimulatedNodes cluster = new SimulatedNodes(4, 3);
        cluster.nodes.subList(0, 3).forEach(Node::start);
        cluster.pollAll(4);
        String clusterId = cluster.nodes.get(0).formed().orElseThrow().clusterId();
        Node late = cluster.nodes.get(3);
        late.previousOwner = ownerIn("other");
        late.start();

        cluster.pollAll(4);
        assertThat(late.reason()).contains("of cluster other", "The engine was not changed");
        assertThat(cluster.joined).isEmpty();

        late.previousOwner = ownerIn(clusterId);
        cluster.pollAll(4);
        assertThat(cluster.joined).containsExactly(late.member().id());
    }

    private static PreviousOwner ownerIn(String clusterId) {
        return new PreviousOwner(clusterId, "old1", List.of(), RebootstrapRulesTest.progress(5, 0), true, false);
    }

    private static SimulatedNodes nodesWithConflictingData() {
        SimulatedNodes cluster = new SimulatedNodes(3, 3);
        cluster.nodes.get(0).content = Optional.of(content("shop", 120));
        cluster.nodes.get(2).content = Optional.of(new EngineContent(List.of(
                new EngineContent.Database("office", List.of(), 0, 2),
                new EngineContent.Database("shop", List.of(new EngineContent.Table("goods", 80)), 0, 0))));
        ContentDigest.Part defined = ContentDigest.Part.ofDefinition("d");
        cluster.nodes.get(0).digest = new ContentDigest(
                Map.of(
                        "database shop",
                        defined,
                        "table shop.goods",
                        defined.withRows(121, "1"),
                        "table shop.price",
                        defined.withRows(7, "2"),
                        "table shop.history",
                        defined,
                        "table shop.same",
                        defined.withRows(5, "5"),
                        "view shop.list",
                        defined),
                5,
                5,
                true);
        cluster.nodes.get(2).digest = new ContentDigest(
                Map.of(
                        "database office", defined,
                        "procedure office.open", defined,
                        "database shop", defined,
                        "table shop.goods", defined.withRows(81, "1"),
                        "table shop.price", defined.withRows(7, "3"),
                        "table shop.history", defined.withRows(9, "9"),
                        "table shop.same", defined.withRows(5, "5"),
                        "view shop.list", ContentDigest.Part.ofDefinition("e")),
                5,
                5,
                true);
        return cluster;
    }

    private static EngineContent content(String database, long rows) {
        return new EngineContent(
                List.of(new EngineContent.Database(database, List.of(new EngineContent.Table("goods", rows)), 0, 0)));
    }
}
