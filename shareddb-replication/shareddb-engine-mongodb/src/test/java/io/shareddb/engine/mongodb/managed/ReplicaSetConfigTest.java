package io.shareddb.engine.mongodb.managed;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReplicaSetConfigTest {
    private static List<NodeId> ids(String letters) {
        return letters.chars().mapToObj(Character::toString).map(NodeId::new).toList();
    }

    private static Members voters(String letters) {
        return Members.ofVoters(ids(letters));
    }

    @Test
    void replacementRemovesFirstAndVotesOnlyAfterTheCopy() {
        Members wanted = voters("abd");
        ReplicaSetConfig removed = ReplicaSetConfig.initial("x", voters("abc"))
                .next(wanted, Set.of())
                .orElseThrow();
        assertThat(removed).hasToString("./a.sock, ./b.sock");

        ReplicaSetConfig added = removed.next(wanted, Set.of()).orElseThrow();
        assertThat(added).hasToString("./a.sock, ./b.sock, ./d.sock (no vote)");
        assertThat(added.next(wanted, Set.of())).isEmpty();
        assertThat(added.matches(wanted)).isFalse();

        assertThat(added.next(wanted, Set.of("./d.sock")).orElseThrow().matches(wanted))
                .isTrue();
    }

    @Test
    void learnersAndTheEighthVoterGetNoVote() {
        for (Members members : List.of(new Members(1, ids("ah"), ids("a")), voters("abcdefgh"))) {
            ReplicaSetConfig config = ReplicaSetConfig.initial("x", members);
            assertThat(config.toString()).endsWith(".sock, ./h.sock (no vote)");
            assertThat(config.matches(members)).isTrue();
        }
    }

    @Test
    void voteMovesToItsNewMemberBeforeTheOldOneLosesIt() {
        Members wanted = new Members(2, ids("abc"), ids("ac"));
        ReplicaSetConfig promoted = ReplicaSetConfig.initial("x", new Members(1, ids("abc"), ids("ab")))
                .next(wanted, Set.of("./c.sock"))
                .orElseThrow();
        assertThat(promoted).hasToString("./a.sock, ./b.sock, ./c.sock");
        assertThat(promoted.next(wanted, Set.of()).orElseThrow()).hasToString("./a.sock, ./b.sock (no vote), ./c.sock");
    }

    @Test
    void recoveryMovesTheSurvivorsToTheNewCluster() {
        ReplicaSetConfig recovered =
                ReplicaSetConfig.initial("lost", voters("abc")).replacedBy("new", voters("b"));
        assertThat(recovered).hasToString("./b.sock");
        assertThat(recovered.cluster()).isEqualTo("new");
    }
}
