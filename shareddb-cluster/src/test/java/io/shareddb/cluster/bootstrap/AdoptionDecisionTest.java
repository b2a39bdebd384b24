package io.shareddb.cluster.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.shareddb.cluster.bootstrap.AdoptionDecision.Candidate;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.Membership;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.engine.EngineContent;
import io.shareddb.engine.EngineProbeResult;
import io.shareddb.log.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

class AdoptionDecisionTest {
    private static final EngineContent DATA = new EngineContent(List.of(), "40 MB");
    private static final EngineProbeResult WITH_DATA = new EngineProbeResult(null, DATA, null);
    private static final EngineProbeResult REBUILDS =
            new EngineProbeResult(null, EngineContent.EMPTY, null, null, true);

    // On Flux, all nodes have the same name.
    private static final Member FIRST = new Member(new NodeId("a"), "db", "10.0.0.1", 3307, 7071, 8008, NodeKind.FULL);
    private static final Member SECOND = new Member(new NodeId("b"), "db", "10.0.0.2", 3307, 7071, 8008, NodeKind.FULL);
    private static final Membership ADOPTS_FIRST =
            new Membership("new", "shop", List.of(FIRST, SECOND), FIRST.id(), List.of());

    @Test
    void adoptMustIdentifyExactlyOneNode() {
        assertThat(choose("", WITH_DATA, WITH_DATA).problem()).contains("ADOPT=10.0.0.1 or ADOPT=10.0.0.2", "DELETED");
        assertThat(choose("db", WITH_DATA, WITH_DATA).problem()).contains("matches 2 nodes");
        assertThat(choose("typo", WITH_DATA, WITH_DATA).problem()).contains("matches 0 nodes");
        assertThat(choose("10.0.0.2", WITH_DATA, WITH_DATA).adopted()).contains(SECOND.id());
    }

    @Test
    void rebuildNeedsTheSettingAndAnEmptyEngineOnEveryNode() {
        for (EngineProbeResult other :
                List.of(EngineProbeResult.NONE, new EngineProbeResult(null, DATA, null, null, true))) {
            assertThat(choose("", REBUILDS, other).problem()).contains("an empty DATA_DIR on all nodes");
        }
        assertThat(choose("", REBUILDS, REBUILDS).adopted()).contains(FIRST.id());
    }

    @Test
    void nodeDiscardsItsDataOnlyForTheNodeThatItsOwnSettingNames() {
        assertRejectsPlan(new Candidate(SECOND, WITH_DATA, ""), "which replaces that data");
        assertRejectsPlan(new Candidate(SECOND, WITH_DATA, "10.0.0.2"), "which replaces that data");
        assertThatCode(() -> new Candidate(SECOND, WITH_DATA, "10.0.0.1").validatePlan(ADOPTS_FIRST))
                .doesNotThrowAnyException();
    }

    @Test
    void nodeRejectsAPlanThatDoesNotMatchItsEngine() {
        assertRejectsPlan(new Candidate(SECOND, null, ""), "has not been examined yet");
        assertRejectsPlan(new Candidate(SECOND, REBUILDS, ""), "REBUILD_FROM differs");
        assertRejectsPlan(new Candidate(FIRST, EngineProbeResult.NONE, ""), "holds no data");
    }

    private static AdoptionDecision choose(String adopt, EngineProbeResult first, EngineProbeResult second) {
        return AdoptionDecision.of(List.of(new Candidate(FIRST, first, adopt), new Candidate(SECOND, second, adopt)));
    }

    private static void assertRejectsPlan(Candidate node, String reason) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> node.validatePlan(ADOPTS_FIRST))
                .withMessageContaining(reason);
    }
}
