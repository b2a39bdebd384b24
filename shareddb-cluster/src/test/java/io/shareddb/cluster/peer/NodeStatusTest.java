package io.shareddb.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.shareddb.cluster.member.ClusterJson;
import io.shareddb.cluster.peer.NodeStatus.Condition;
import io.shareddb.engine.role.NodeState;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class NodeStatusTest {
    private static final ObjectMapper JSON = ClusterJson.mapper();

    private final NodeStatus leading = NodeStatus.withoutEngine(NodeState.LEADING, "drained", 1, null, 0);
    private final NodeStatus restoring = leading.withCondition(Condition.RESTORING, " (shop)");

    @Test
    void conditionIsAlsoDescribedInTheReason() {
        assertThat(restoring.reason()).isEqualTo("drained; writes are refused during a restore (shop)");
    }

    @Test
    void reasonThatQuotesAConditionDoesNotSetIt() throws IOException {
        NodeStatus status = restoring.withAddedReason(Condition.LOCKED_OUT.text());

        assertThat(read(JSON.valueToTree(status)).conditions()).containsExactly(Condition.RESTORING);
    }

    @Test
    void unknownConditionsAndFieldsOfANewerNodeAreIgnored() throws IOException {
        ObjectNode json = JSON.valueToTree(restoring);
        json.withArray("conditions").add("UPGRADING");
        json.put("temperature", 40);

        assertThat(read(json)).isEqualTo(restoring);
    }

    private static NodeStatus read(ObjectNode json) throws IOException {
        return JSON.readValue(json.toString(), NodeStatus.class);
    }
}
