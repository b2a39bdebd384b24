package io.shareddb.api.admin.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.cluster.peer.NodeStatus.Condition;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.log.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EngineSettingsTest {

    private final Map<NodeId, SettingsNode> cluster = new ConcurrentHashMap<>();
    private Path directory;
    private SettingsNode a;
    private SettingsNode b;
    private SettingsNode c;

    @BeforeEach
    void create(@TempDir Path temporary) throws IOException {
        directory = temporary;
        a = new SettingsNode("a", directory, cluster);
        b = new SettingsNode("b", directory, cluster);
        c = new SettingsNode("c", directory, cluster);
    }

    @AfterEach
    void close() {
        cluster.values().forEach(SettingsNode::close);
    }

    private void start() {
        List.of(a, b, c).forEach(node -> node.start(a, 1));
    }

    private static EngineSettings.Listing change(
            SettingsNode leader, String name, Optional<String> value, String node) {
        return leader.settings.commit(leader.settings.prepare(Map.of(name, value), node), "admin");
    }

    private static EngineSettings.Listing set(SettingsNode leader, String name, String value) {
        return change(leader, name, Optional.of(value), StoredValues.ALL_NODES);
    }

    private List<String> values(String name) {
        return List.of(a.engine.value(name), b.engine.value(name), c.engine.value(name));
    }

    @Test
    void changeReachesAllEnginesBeforeItReturnsAndCanBeReset() {
        start();

        assertThat(set(a, "ZONE", "Berlin").missing()).isEmpty();
        assertThat(values("zone")).containsOnly("Berlin");
        assertThat(cluster.values()).allMatch(SettingsNode::servesReads);

        change(a, "zone", Optional.empty(), StoredValues.ALL_NODES);
        assertThat(values("zone")).containsOnly("UTC");
        assertThat(c.settings.clusterValues()).isEmpty();
    }

    @Test
    void settingThatNeedsARestartIsPendingOnEachNode() {
        start();

        EngineSettingView view = set(a, "connections", "200").items().getFirst();

        assertThat(view.value()).isEqualTo("100");
        assertThat(view.configured()).isEqualTo("200");
        assertThat(view.pendingRestart()).containsExactly("a", "b", "c");
        assertThat(b.status().reason()).isEqualTo("pending restart: connections");
    }

    @Test
    void oneInvalidValueRefusesTheWholeChange() {
        start();

        assertThatThrownBy(() -> a.settings.change(Map.of("zone", Optional.of("x"), "cache", Optional.of("y")), "app"))
                .hasMessageContaining("cache: y (expected: a number)");
        assertThatThrownBy(() -> set(a, "log", "0")).hasMessageContaining("replication depends on it");
        assertThatThrownBy(() -> set(a, "other", "0")).hasMessageContaining("no setting other");
        assertThatThrownBy(() -> set(a, "zone", "a\nb")).hasMessageContaining("one line");
        assertThatThrownBy(() -> set(b, "zone", "Berlin")).hasMessageContaining("not the leader");
        assertThat(cluster.values()).allMatch(node -> node.store.values().equals(StoredValues.NONE));
        assertThat(a.audited).isEmpty();
    }

    @Test
    void clientsOwnStatementIsAudited() {
        start();

        a.settings.change(Map.of("Cache", Optional.of("4")), "app");

        assertThat(values("cache")).containsOnly("4");
        assertThat(a.audited).containsExactly("app {cache=Optional[4]}");
    }

    @Test
    void nodeKeepsItsOwnValueOnlyForAResource() {
        start();

        change(a, "cache", Optional.of("8"), "b");
        set(a, "cache", "2");

        assertThat(values("cache")).containsExactly("2", "8", "2");
        assertThatThrownBy(() -> change(a, "zone", Optional.of("Berlin"), "b")).hasMessageContaining("resource");
    }

    @Test
    void leaderThatMissedAChangeDoesNotUndoIt() {
        start();
        c.reachable = false;
        assertThat(set(a, "zone", "Berlin").missing()).containsExactly("c");
        a.reachable = false;
        c.reachable = true;
        c.start(c, 2);

        set(c, "cache", "4");

        assertThat(c.settings.clusterValues()).isEqualTo(Map.of("zone", "Berlin", "cache", "4"));
    }

    @Test
    void restartedNodeHasItsValuesAndServesNoReadsBeforeItHasTheLeaders() throws IOException {
        start();
        set(a, "cache", "4");
        c.close();
        c.reachable = false;
        set(a, "zone", "Berlin");

        c = new SettingsNode("c", directory, cluster);
        RoleView follows = new RoleView(NodeState.FOLLOWING, "", 1, Optional.of(a.localId()), false, true, false);
        assertThat(c.settings.clusterValues()).isEqualTo(Map.of("cache", "4"));
        assertThat(c.local.restrict(follows).readable()).isFalse();

        c.start(a, 1);
        assertThat(c.engine.value("zone")).isEqualTo("Berlin");
        assertThat(c.servesReads()).isTrue();
    }

    @Test
    void followerWithOtherOptionsServesNoReadsUntilTheClusterHasAValue() {
        b.engine.options.put("zone", "Tokyo");
        c.engine.options.put("cache", "9");
        start();

        assertThat(b.servesReads()).isFalse();
        assertThat(b.status().readable()).isFalse();
        assertThat(b.status().answersReads()).isTrue();
        assertThat(b.status().reason())
                .isEqualTo("b passes its reads to the leader, because zone is 'Tokyo' here and 'UTC' on the leader");
        assertThat(c.servesReads()).isTrue();

        set(a, "zone", "UTC");
        assertThat(b.servesReads()).isTrue();
        assertThat(b.status().reason()).isEmpty();
    }

    @Test
    void followerThatRefusesTheValueServesNoReads() {
        b.engine.unknownZones.add("Berlin");
        start();

        EngineSettingView view = set(a, "zone", "Berlin").items().getFirst();

        assertThat(view.refused()).isEqualTo(Map.of("b", "unknown time zone"));
        assertThat(b.servesReads()).isFalse();
        assertThat(b.status().conditions()).contains(Condition.SETTING_REFUSED, Condition.WARNING);
        assertThat(b.status().reason()).contains("b refuses the cluster's value of zone: unknown time zone");
    }

    @Test
    void followersDoNotContradictALeaderThatRefusesTheValue() {
        b.engine.unknownZones.add("Berlin");
        start();
        set(a, "zone", "Berlin");

        List.of(b, a, c).forEach(node -> node.start(b, 2));

        assertThat(List.of(a.servesReads(), b.servesReads(), c.servesReads())).containsExactly(false, true, false);
    }

    @Test
    void adoptedValuesApplyToAllNodesFromTheirFirstRead() {
        a.engine.options.put("zone", "Tokyo");
        a.store.expectAdoption();

        start();

        assertThat(values("zone")).containsOnly("Tokyo");
        assertThat(cluster.values()).allMatch(SettingsNode::servesReads);
    }

    @Test
    void restoredValueDoesNotReplaceALaterChange() {
        start();
        set(a, "zone", "Berlin");

        c.store.restore(Map.of("zone", "Tokyo", "cache", "3"));

        assertThat(c.settings.clusterValues()).isEqualTo(Map.of("zone", "Berlin", "cache", "3"));
    }

    @Test
    void valueOfASettingThatTheEngineLacksIsListedAndCanBeReset() {
        a.store.restore(Map.of("removed", "1"));
        start();

        assertThat(a.settings.list().items())
                .extracting(EngineSettingView::name)
                .containsExactly("cache", "connections", "removed", "zone");
        change(a, "removed", Optional.empty(), StoredValues.ALL_NODES);
        assertThat(b.settings.clusterValues()).isEmpty();
    }

    @Test
    void changeThatNoMajorityHasIsNotAcknowledged() {
        start();
        a.reachable = false;

        assertThatThrownBy(() -> a.settings.change(Map.of("zone", Optional.of("Lima")), "app"))
                .hasMessageContaining("no majority has confirmed it");
        assertThat(a.audited).hasSize(1);
    }
}
