package io.shareddb.proxy.mysql.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.protocol.packet.ErrPacket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the work that a session leaves for the next one. */
class PooledBackendTest extends SessionFixture {
    private static final String DEFAULTS = "SELECT CONCAT_WS";
    private static final String SETTING = "SET sort_buffer_size = 7";

    private void runSession(SimulatedNode node, String... statements) {
        ScriptedClient client = connect(node);
        runAll(client, statements);
        client.close();
        settle();
    }

    /** Returns the statements that the engine of {@code node} receives during {@code action}. */
    private static List<String> statementsDuring(SimulatedNode node, Runnable action) {
        int before = node.scriptedEngine().executed("").size();
        action.run();
        List<String> all = node.scriptedEngine().executed("");
        return all.subList(before, all.size());
    }

    @Test
    void repeatedLoginSendsNothingToTheEngine() {
        for (SimulatedNode node : List.of(leader, follower)) {
            runSession(node, READ);

            assertThat(statementsDuring(node, () -> connect(node))).isEmpty();
            assertThat(node.scriptedEngine().connections()).hasSize(1);
        }
    }

    @Test
    void firstForwardedWriteNeedsOnlyTheSessionsSettings() {
        runSession(follower, INSERT);

        List<String> sent = statementsDuring(leader, () -> runAll(connect(follower), SETTING, SECOND_INSERT));

        assertThat(sent).containsExactly(SETTING, SECOND_INSERT);
    }

    @Test
    void sessionSeesNoSettingOfItsPredecessor() {
        for (SimulatedNode node : List.of(leader, follower)) {
            Answer fresh = run(connect(node), READ);
            runSession(node, SETTING, READ);

            assertThat(run(connect(node), READ)).isEqualTo(fresh);
        }
    }

    @Test
    void loginWaitsForAPreparationInProgress() {
        ScriptedClient first = connect(leader);
        leader.scriptedEngine().block(DEFAULTS);
        first.close();
        settle();

        ScriptedClient second = cluster.connect(leader);
        assertThat(settled(second.login())).isNotDone();
        leader.scriptedEngine().unblock();

        assertThat(settled(second.login())).isCompletedWithValue(Answer.OK);
        assertThat(leader.scriptedEngine().connections()).hasSize(1);
    }

    @Test
    void failedPreparationDoesNotFailTheNextLogin() {
        ScriptedClient first = connect(leader);
        leader.scriptedEngine().failNext(DEFAULTS, new ErrPacket(1317, "70100", "Query execution was interrupted"));
        first.close();
        settle();

        runAll(connect(leader), INSERT);
    }

    @Test
    void oldPreparationIsRepeated() {
        runSession(leader, READ);
        advance(Duration.ofSeconds(5));

        assertThat(statementsDuring(leader, () -> connect(leader))).anyMatch(sql -> sql.startsWith(DEFAULTS));
    }

    @Test
    void routineOutdatesThePreparationBecauseItMaySetGlobalVariables() {
        ScriptedClient caller = connect(leader);
        runSession(leader, READ);
        runAll(caller, "CALL p(1)");

        assertThat(statementsDuring(leader, () -> connect(leader))).anyMatch(sql -> sql.startsWith(DEFAULTS));
    }
}
