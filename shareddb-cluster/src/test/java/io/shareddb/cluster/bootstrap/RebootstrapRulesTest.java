package io.shareddb.cluster.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.cluster.bootstrap.AdoptionDecision.Candidate;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.engine.EngineContent;
import io.shareddb.engine.EngineProbeResult;
import io.shareddb.engine.EngineProgress;
import io.shareddb.engine.PreviousOwner;
import io.shareddb.log.NodeId;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RebootstrapRulesTest {
    private static final List<String> VOTERS = List.of("old1", "old2", "old3");

    @Test
    void mostAdvancedEngineIsAdoptedWhenAllVotersArePresent() {
        AdoptionDecision decision = choose("", engine("old1", 5, 0), engine("old2", 5, 2), engine("old3", 5, 1));

        assertThat(decision.adopted()).contains(member(2).id());
        assertThat(decision.replaces()).containsExactly("old");
    }

    @Test
    void adoptFromAnEarlierMigrationDoesNotSelectALaggingEngine() {
        assertThat(choose("node1", engine("old1", 4, 0), engine("old2", 4, 0), engine("old3", 5, 0))
                        .adopted())
                .contains(member(3).id());
    }

    @Test
    void singleNodeOfLargerClusterRequiresAdoptSetting() {
        AdoptionDecision decision = choose("", engine("old1", 5, 0));

        assertThat(decision.adopted()).isEmpty();
        assertThat(decision.problem()).contains("voters are missing: old2, old3", "PEERS", "ADOPT=old1");
        assertThat(choose("old1", engine("old1", 5, 0)).adopted())
                .contains(member(1).id());
    }

    @Test
    void emptyEngineDoesNotStandInForAVoter() {
        assertThat(choose("", engine("old1", 5, 0), engine("old2", 5, 0), EngineProbeResult.NONE)
                        .problem())
                .contains("voters are missing: old3");
    }

    @Test
    void divergedEnginesRequireAdoptSetting() {
        assertThat(choose("", engine("old1", 7, 0), engine("old2", 5, 1), engine("old3", 5, 1))
                        .problem())
                .contains("no engine has all transactions", "ADOPT=old1 or ADOPT=old2 or ADOPT=old3");
    }

    @Test
    void interruptedReseedIsNeverAdopted() {
        EngineProbeResult partial =
                engineOwnedBy(new PreviousOwner("old", "old1", VOTERS, progress(9, 0), false, false));

        assertThat(choose("old1", partial, engine("old2", 5, 0), engine("old3", 4, 0))
                        .adopted())
                .contains(member(2).id());
    }

    @Test
    void engineWithoutVoterListRequiresAdoptSetting() {
        EngineProbeResult unlisted =
                engineOwnedBy(new PreviousOwner("old", "old1", List.of(), progress(0, 0), true, false));

        assertThat(choose("", unlisted, engine("old2", 5, 0), engine("old3", 5, 0))
                        .problem())
                .contains("old1 has no list of the voters");
    }

    @Test
    void twoNodesNeverShareAnEngine() {
        assertThat(choose("old1", engine("old1", 5, 0), engine("old1", 5, 0), engine("old3", 5, 0))
                        .problem())
                .contains("two nodes use the same engine");
    }

    @Test
    void nodeRejectsPlanThatIgnoresPreviousOwner() {
        Membership plan = new Membership(
                "new", "shop", List.of(member(1), member(2)), member(2).id(), List.of());

        assertThatThrownBy(() -> new Candidate(member(1), engine("old1", 5, 0), "node2").validatePlan(plan))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void nodeRejoinsItsOwnClusterButNeedsAdoptToJoinARecoveredOne() {
        PreviousOwner previous = new PreviousOwner("old", "old1", VOTERS, progress(5, 0), true, false);
        Membership ownCluster = new Membership("old", "shop", List.of(member(2)), null, List.of());
        Membership foreign = new Membership("other", "shop", List.of(member(2)), null, List.of());

        assertThat(RebootstrapRules.findJoinProblem(member(1), previous, ownCluster, ""))
                .isEmpty();
        assertThat(RebootstrapRules.findJoinProblem(member(1), previous, foreign, "other"))
                .isPresent();
        assertThat(RebootstrapRules.findJoinProblem(member(1), previous, ownCluster.replacedBy("new"), "")
                        .orElseThrow())
                .contains("ADOPT=new");
        assertThat(RebootstrapRules.findJoinProblem(member(1), previous, ownCluster.replacedBy("new"), "new"))
                .isEmpty();
    }

    @Test
    void engineWithForeignDataIsNeverReseeded() {
        EngineProbeResult foreign = new EngineProbeResult(null, new EngineContent(List.of(), "40 MB"), null);

        AdoptionDecision decision = choose("old1", engine("old1", 5, 0), foreign);

        assertThat(decision.adopted()).isEmpty();
        assertThat(decision.problem()).contains("node2", "holds data that does not come from the cluster");
    }

    @Test
    void enginesOfTwoClustersRequireAdoptSetting() {
        EngineProbeResult foreign =
                engineOwnedBy(new PreviousOwner("other", "old3", VOTERS, progress(1, 0), true, false));

        AdoptionDecision decision = choose("", engine("old1", 5, 0), engine("old2", 5, 0), foreign);

        assertThat(decision.adopted()).isEmpty();
        assertThat(decision.problem()).contains("different clusters", "ADOPT=old1 or ADOPT=old2 or ADOPT=old3");
    }

    @Test
    void noClusterFormsWithoutACompleteEngine() {
        EngineProbeResult partial =
                engineOwnedBy(new PreviousOwner("old", "old1", VOTERS, progress(9, 0), false, false));

        assertThat(choose("old1", partial).problem()).contains("no engine holds a complete copy", "interrupted reseed");
    }

    @Test
    void nodeAcceptsPlanThatReplacesItsPreviousCluster() {
        Membership plan = new Membership(
                "new", "shop", List.of(member(1), member(2)), member(2).id(), List.of("old"));

        assertThatCode(() -> new Candidate(member(1), engine("old1", 5, 0), "").validatePlan(plan))
                .doesNotThrowAnyException();
    }

    @Test
    void replicaJoinsARecoveredClusterWithoutAdoptSetting() {
        Member replica = new Member(new NodeId("new4"), "node4", "10.0.0.4", 3307, 7071, 8008, NodeKind.REPLICA);
        PreviousOwner previous = new PreviousOwner("old", "old4", VOTERS, progress(5, 0), true, false);
        Membership recovered = new Membership("old", "shop", List.of(member(2)), null, List.of()).replacedBy("new");

        assertThat(RebootstrapRules.findJoinProblem(replica, previous, recovered, ""))
                .isEmpty();
    }

    private static AdoptionDecision choose(String adopt, EngineProbeResult... engines) {
        return AdoptionDecision.of(IntStream.range(0, engines.length)
                .mapToObj(i -> new Candidate(member(i + 1), engines[i], adopt))
                .toList());
    }

    private static EngineProbeResult engine(String owner, long fromFirstLeader, long fromSecondLeader) {
        return engineOwnedBy(
                new PreviousOwner("old", owner, VOTERS, progress(fromFirstLeader, fromSecondLeader), true, false));
    }

    static EngineProgress progress(long first, long second) {
        return new EngineProgress("a:" + first + ",b:" + second, Map.of("a", first, "b", second));
    }

    private static EngineProbeResult engineOwnedBy(PreviousOwner previous) {
        return new EngineProbeResult(null, EngineContent.EMPTY, null, previous, false);
    }

    private static Member member(int number) {
        return new Member(
                new NodeId("new" + number), "node" + number, "10.0.0." + number, 3307, 7071, 8008, NodeKind.FULL);
    }
}
