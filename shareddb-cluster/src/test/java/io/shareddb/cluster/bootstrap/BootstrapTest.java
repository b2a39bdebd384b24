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
        SimulatedNodes nodes = new SimulatedNodes(3, 3);
        nodes.nodes.forEach(Node::start);
        nodes.pollAll(4);
        Membership first = nodes.nodes.get(0).formed().orElseThrow();
        assertThat(first.members()).hasSize(3);
        assertThat(nodes.nodes).allMatch(node -> node.formed().orElseThrow().equals(first));
    }

    @Test
    void loneNodeFormsAClusterOfOne() {
        SimulatedNodes nodes = new SimulatedNodes(1, 1);
        nodes.nodes.forEach(Node::start);
        nodes.pollAll(1);
        assertThat(nodes.nodes.get(0).formed()).isPresent();
    }

    @Test
    void waitsUntilAllNodesAreReachable() {
        SimulatedNodes nodes = new SimulatedNodes(3, 3);
        nodes.nodes.get(0).start();
        nodes.nodes.get(1).start();
        nodes.pollAll(3);
        assertThat(nodes.nodes.get(0).formed()).isEmpty();
        assertThat(nodes.nodes.get(0).reason()).contains("2 of 3 nodes reachable");
        nodes.nodes.get(2).start();
        nodes.pollAll(4);
        assertThat(nodes.nodes).allMatch(node -> node.formed().isPresent());
    }

    @Test
    void memberRestartsWithoutItsPeers() {
        SimulatedNodes nodes = new SimulatedNodes(3, 3);
        nodes.nodes.forEach(Node::start);
        nodes.pollAll(4);
        nodes.nodes.forEach(Node::crash);
        nodes.nodes.get(1).start();
        nodes.pollAll(1);
        assertThat(nodes.nodes.get(1).formed()).isPresent();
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
        SimulatedNodes nodes = new SimulatedNodes(3, 3);
        int[] crashes = {6};
        for (Node node : nodes.nodes) {
            node.disk.beforeWrite = name -> maybeCrash(random, crashes);
            node.disk.afterWrite = name -> maybeCrash(random, crashes);
        }
        for (int round = 0; round < 200; round++) {
            List<Node> order = new ArrayList<>(nodes.nodes);
            Collections.shuffle(order, random);
            for (Node node : order) {
                if (!node.isRunning() && random.nextInt(3) == 0) {
                    node.start();
                }
                node.poll();
            }
        }
        Membership first = nodes.nodes.get(0).formed().orElseThrow(() -> new AssertionError("seed " + seed));
        assertThat(nodes.nodes)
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
        SimulatedNodes nodes = new SimulatedNodes(4, 3);
        nodes.nodes.subList(0, 3).forEach(Node::start);
        nodes.pollAll(4);
        return nodes;
    }

    @Test
    void newNodeJoinsExistingCluster() {
        SimulatedNodes nodes = formClusterOfThree();
        Node lateNode = nodes.nodes.get(3);
        nodes.admitsNodes = false;
        lateNode.start();
        lateNode.poll();
        assertThat(lateNode.reason()).contains("formed without this node", "there is no leader now");
        nodes.admitsNodes = true;
        lateNode.poll();
        assertThat(lateNode.formed()).isEqualTo(nodes.nodes.get(0).formed());
        lateNode.crash();
        lateNode.start();
        assertThat(lateNode.formed())
                .as("after a restart")
                .isEqualTo(nodes.nodes.get(0).formed());
    }

    @Test
    void logOfJoiningNodeStartsAtClusterSnapshot() {
        SimulatedNodes nodes = formClusterOfThree();
        List<NodeId> ids = nodes.nodes.get(0).formed().orElseThrow().ids();
        nodes.start = JoinResult.Start.of(
                new LogStart(new Position(3, 40_000), Members.ofVoters(ids), ByteBuffer.wrap(new byte[] {1, 2, 3})));
        Node lateNode = nodes.nodes.get(3);
        lateNode.start();
        lateNode.poll();
        assertThat(nodes.logStartIndexes).containsExactly(40_000L);
        assertThat(lateNode.formed()).isPresent();
        LogStart read = nodes.start.toLogStart();
        assertThat(read.payload().remaining()).isEqualTo(3);
        assertThat(read.members()).isEqualTo(Members.ofVoters(ids));
    }

    @Test
    void nodeWhoseEngineHoldsDataDoesNotJoin() {
        SimulatedNodes nodes = formClusterOfThree();
        Node lateNode = nodes.nodes.get(3);
        lateNode.content = Optional.empty();
        lateNode.start();
        lateNode.poll();
        assertThat(lateNode.reason()).contains("the examination of its engine");
        lateNode.content = Optional.of(new EngineContent(List.of(new EngineContent.Database("shop", List.of(), 0, 1))));
        lateNode.poll();
        assertThat(lateNode.lastStatus.orElseThrow()).isInstanceOf(BootstrapStatus.Refused.class);
        assertThat(lateNode.reason()).contains("holds data that would be lost");
        assertThat(nodes.joined).isEmpty();
    }

    @Test
    void nodeThatCrashesWhileJoiningRetriesWithSameId() {
        for (int write = 0; write < 6; write++) {
            SimulatedNodes nodes = formClusterOfThree();
            Node lateNode = nodes.nodes.get(3);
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
                    .isEqualTo(nodes.nodes.get(0).formed());
            assertThat(nodes.joined).hasSize(1);
        }
    }

    @Test
    void replicaFormsNoClusterAndJoinsOne() {
        SimulatedNodes nodes = new SimulatedNodes(4, 3);
        nodes.nodes.get(0).kind = NodeKind.REPLICA;
        nodes.nodes.subList(0, 3).forEach(Node::start);
        nodes.pollAll(3);
        assertThat(nodes.nodes.get(0).reason()).contains("a replica cannot form one");
        assertThat(nodes.nodes.get(1).formed()).isEmpty();
        nodes.nodes.get(3).start();
        nodes.pollAll(5);
        assertThat(nodes.nodes).allMatch(node -> node.formed().isPresent());
        assertThat(nodes.nodes.get(1).formed().orElseThrow().members()).hasSize(3);
    }

    @Test
    void moreNewNodesThanClusterSizeFormNoCluster() {
        SimulatedNodes nodes = new SimulatedNodes(4, 3);
        nodes.nodes.forEach(Node::start);
        nodes.pollAll(4);
        assertThat(nodes.nodes).allMatch(node -> node.formed().isEmpty());
        assertThat(nodes.nodes.get(0).reason())
                .contains("more new nodes than CLUSTER_SIZE=3")
                .contains("node4");
    }

    @Test
    void nodesWithAnotherClusterNameAreIgnored() {
        SimulatedNodes nodes = new SimulatedNodes(3, 3);
        nodes.nodes.get(2).clusterName = "office";
        nodes.nodes.forEach(Node::start);
        nodes.pollAll(3);
        assertThat(nodes.nodes).allMatch(node -> node.formed().isEmpty());
        assertThat(nodes.nodes.get(0).reason()).contains("belongs to the cluster 'office'");
    }

    @Test
    void nodesWithAnotherSecretAreIgnored() {
        SimulatedNodes nodes = new SimulatedNodes(3, 3);
        nodes.nodes.get(2).secret = "other";
        nodes.nodes.forEach(Node::start);
        nodes.pollAll(3);
        assertThat(nodes.nodes).allMatch(node -> node.formed().isEmpty());
        assertThat(nodes.nodes.get(0).reason()).contains("CLUSTER_SECRET");
    }

    @Test
    void clusterSizeMismatchIsReported() {
        SimulatedNodes nodes = new SimulatedNodes(3, 3);
        nodes.nodes.get(2).clusterSize = 2;
        nodes.nodes.forEach(Node::start);
        nodes.nodes.get(0).poll();
        assertThat(nodes.nodes.get(0).reason()).contains("CLUSTER_SIZE=2");
    }

    @Test
    void memberThatLostItsClusterFileDoesNotStartAsAnEmptyNode() {
        SimulatedNodes nodes = new SimulatedNodes(1, 1);
        nodes.nodes.forEach(Node::start);
        nodes.pollAll(1);
        Node node = nodes.nodes.get(0);
        node.disk.delete("cluster");
        assertThatThrownBy(() -> LocalNode.open(node.disk, "node1"))
                .isInstanceOf(StateException.class)
                .hasMessageContaining("cluster.json");
    }

    @Test
    void memberThatLostItsIdDoesNotStart() {
        SimulatedNodes nodes = new SimulatedNodes(1, 1);
        nodes.nodes.forEach(Node::start);
        nodes.pollAll(1);
        Node node = nodes.nodes.get(0);
        node.disk.delete("node");
        assertThatThrownBy(() -> LocalNode.open(node.disk, "node1"))
                .isInstanceOf(StateException.class)
                .hasMessageContaining("node.json");
    }

    @Test
    void nodeThatDiscardedItsLogRejoinsUnderNewId() {
        for (int write = 0; write < 3; write++) {
            SimulatedNodes nodes = new SimulatedNodes(3, 3);
            nodes.nodes.forEach(Node::start);
            nodes.pollAll(4);
            Node node = nodes.nodes.get(2);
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
            assertThat(nodes.joined).as("crash at write %s", write).containsExactly(newId);
            assertThat(node.formed()).isEqualTo(nodes.nodes.get(0).formed());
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
        SimulatedNodes nodes = new SimulatedNodes(4, 3);
        List<Node> three = nodes.nodes.subList(0, 3);
        three.forEach(Node::start);
        nodes.pollAll(4);
        three.forEach(BootstrapTest::discardLogAndId);
        nodes.nodes.forEach(Node::start);
        nodes.pollAll(5);
        assertThat(nodes.nodes).allMatch(node -> node.formed().isEmpty());
        assertThat(three.get(0).reason()).contains("a member of shop, to rejoin as a new node", "no log");
    }

    @Test
    void nodeAcceptsOnlyOnePlan() {
        SimulatedNodes nodes = new SimulatedNodes(1, 1);
        Node node = nodes.nodes.get(0);
        node.start();
        Membership first = new Membership("one", "shop", List.of(node.member()));
        Membership second = new Membership("two", "shop", List.of(node.member()));
        Bootstrap bootstrap = Objects.requireNonNull(node.bootstrap);
        assertThat(bootstrap.acceptPlan(first)).isEqualTo(first);
        assertThat(bootstrap.acceptPlan(second)).isEqualTo(first);
    }

    @Test
    void onlyEngineWithDataIsAdopted() {
        SimulatedNodes nodes = new SimulatedNodes(3, 3);
        nodes.nodes.get(1).content = Optional.of(content("shop", 120));
        nodes.nodes.forEach(Node::start);
        nodes.pollAll(4);
        assertThat(nodes.nodes).allMatch(node -> nodes.nodes
                .get(1)
                .member()
                .id()
                .equals(node.formed().orElseThrow().adopted()));
    }

    @Test
    void singleNodeWaitsUntilItsEngineIsExamined() {
        SimulatedNodes nodes = new SimulatedNodes(1, 1);
        nodes.nodes.get(0).content = Optional.empty();
        nodes.nodes.forEach(Node::start);
        nodes.pollAll(1);
        assertThat(nodes.nodes.get(0).reason()).contains("the engine has not been examined yet on node1");
        nodes.nodes.get(0).content = Optional.of(EngineContent.EMPTY);
        nodes.pollAll(1);
        assertThat(nodes.nodes.get(0).formed()).isPresent();
    }

    @Test
    void noClusterFormsUntilEveryEngineIsExamined() {
        SimulatedNodes nodes = new SimulatedNodes(3, 3);
        nodes.nodes.get(2).content = Optional.empty();
        nodes.nodes.forEach(Node::start);
        nodes.pollAll(4);
        assertThat(nodes.nodes).allMatch(node -> node.formed().isEmpty());
        assertThat(nodes.nodes.get(0).reason()).contains("the engine has not been examined yet on node3");
        nodes.nodes.get(2).content = Optional.of(EngineContent.EMPTY);
        nodes.pollAll(4);
        assertThat(nodes.nodes).allMatch(node -> node.formed().isPresent());
    }

    @Test
    void twoEnginesWithDataBlockBootstrapAndAreCompared() {
        SimulatedNodes nodes = nodesWithConflictingData();
        nodes.nodes.forEach(Node::start);
        nodes.pollAll(4);
        assertThat(nodes.nodes).allMatch(node -> node.formed().isEmpty());
        assertThat(nodes.nodes)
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
        SimulatedNodes nodes = nodesWithConflictingData();
        nodes.nodes.get(2).digest = nodes.nodes.get(0).digest;
        nodes.nodes.forEach(Node::start);
        nodes.pollAll(4);
        assertThat(nodes.nodes)
                .allMatch(node -> node.formed().isEmpty()
                        && node.reason().contains("No difference was found")
                        && node.reason().contains("Set ADOPT=node1 or ADOPT=node3"));
    }

    @Test
    void comparisonProgressIsReported() {
        SimulatedNodes nodes = nodesWithConflictingData();
        nodes.nodes.get(2).digest = new ContentDigest(Map.of(), 12, 40, false);
        nodes.nodes.forEach(Node::start);
        nodes.pollAll(4);
        assertThat(nodes.nodes).allMatch(node -> node.reason()
                .contains("The engines are being compared: node3 has read 12 of 40 tables"));
    }

    @Test
    void incompatibleEnginesFormNoCluster() {
        SimulatedNodes nodes = new SimulatedNodes(3, 3);
        nodes.nodes.get(1).engineKind = EngineKind.of("MySQL", "9.7.4");
        nodes.nodes.forEach(Node::start);
        nodes.pollAll(4);
        assertThat(nodes.nodes)
                .allMatch(node -> node.formed().isEmpty()
                        && node.reason()
                                .contains("the engines are incompatible: node1 has MariaDB 11.4.5, node2 has MySQL"
                                        + " 9.7.4, node3 has MariaDB 11.4.5"));
        nodes.nodes.get(1).engineKind = EngineKind.of("MariaDB", "10.11.14-MariaDB-log");
        nodes.pollAll(4);
        assertThat(nodes.nodes).allMatch(node -> node.formed().isEmpty());
        nodes.nodes.get(1).engineKind = EngineKind.of("MariaDB", "11.4.9-MariaDB");
        nodes.pollAll(4);
        assertThat(nodes.nodes).as("a different patch version").allMatch(node -> node.formed()
                .isPresent());
    }

    @Test
    void namedDatabaseIsAdopted() {
        SimulatedNodes nodes = nodesWithConflictingData();
        nodes.nodes.forEach(node -> node.adopt = "node3");
        nodes.nodes.forEach(Node::start);
        nodes.pollAll(4);
        assertThat(nodes.nodes).allMatch(node -> nodes.nodes
                .get(2)
                .member()
                .id()
                .equals(node.formed().orElseThrow().adopted()));
    }

    @Test
    void adoptSettingMustMatchOnAllNodes() {
        SimulatedNodes nodes = nodesWithConflictingData();
        nodes.nodes.get(0).adopt = "node3";
        nodes.nodes.forEach(Node::start);
        nodes.pollAll(4);
        assertThat(nodes.nodes).allMatch(node -> node.formed().isEmpty());
        assertThat(nodes.nodes.get(0).reason()).contains("ADOPT is not the same on all nodes");
    }

    @Test
    void adoptingNodeWithoutDataIsRefused() {
        SimulatedNodes nodes = nodesWithConflictingData();
        nodes.nodes.forEach(node -> node.adopt = "node2");
        nodes.nodes.forEach(Node::start);
        nodes.pollAll(4);
        assertThat(nodes.nodes).allMatch(node -> node.formed().isEmpty());
        assertThat(nodes.nodes.get(0).reason()).contains("ADOPT=node2, but the engine of that node holds no data");
    }

    @Test
    void dataWrittenAfterPlanningIsNotDiscarded() {
        SimulatedNodes nodes = new SimulatedNodes(1, 1);
        Node node = nodes.nodes.get(0);
        node.content = Optional.of(content("shop", 1));
        node.start();
        Bootstrap bootstrap = Objects.requireNonNull(node.bootstrap);
        assertThatThrownBy(() -> bootstrap.acceptPlan(new Membership("one", "shop", List.of(node.member()))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("the engine holds data (expected: none)");
    }

    private static SimulatedNodes nodesWithConflictingData() {
        SimulatedNodes nodes = new SimulatedNodes(3, 3);
        nodes.nodes.get(0).content = Optional.of(content("shop", 120));
        nodes.nodes.get(2).content = Optional.of(new EngineContent(List.of(
                new EngineContent.Database("office", List.of(), 0, 2),
                new EngineContent.Database("shop", List.of(new EngineContent.Table("goods", 80)), 0, 0))));
        ContentDigest.Part defined = ContentDigest.Part.ofDefinition("d");
        nodes.nodes.get(0).digest = new ContentDigest(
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
        nodes.nodes.get(2).digest = new ContentDigest(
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
        return nodes;
    }

    private static EngineContent content(String database, long rows) {
        return new EngineContent(
                List.of(new EngineContent.Database(database, List.of(new EngineContent.Table("goods", rows)), 0, 0)));
    }
}
