package io.shareddb.api.admin.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.mysql.check.Fingerprint;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class BallotTest {
    @Test
    void majorityCountsNodesThatDidNotVote() {
        assertThat(ballot(true, 5, 6, 5).majority(3)).containsExactly("a", "c");
        assertThat(ballot(true, 5, 6, 5).majority(4)).isEmpty();
        assertThat(ballot(true, 5, 6, 7).majority(3)).isEmpty();
    }

    @Test
    void tableWithoutTransactionsMustStandStillToBeJudged() {
        assertThat(ballot(true, 7, 8, 7).confirms(ballot(true, 5, 6, 5))).isTrue();
        assertThat(ballot(false, 7, 8, 7).confirms(ballot(false, 5, 6, 5))).isFalse();
        assertThat(ballot(false, 5, 6, 5).confirms(ballot(false, 5, 6, 5))).isTrue();
    }

    @Test
    void sameErrorEverywhereIsNoAgreement() {
        Fingerprint unread = new Fingerprint("", Fingerprint.Checksum.EMPTY, false, "error 1205");
        Ballot ballot = new Ballot(Map.of("a", unread, "b", unread));
        assertThat(ballot.unanimous()).isFalse();
        assertThat(ballot.confirms(ballot)).isFalse();
    }

    private static Ballot ballot(boolean transactional, long a, long b, long c) {
        Function<Long, Fingerprint> vote =
                sum -> new Fingerprint("d", new Fingerprint.Checksum(1, sum), transactional, "");
        return new Ballot(Map.of("a", vote.apply(a), "b", vote.apply(b), "c", vote.apply(c)));
    }
}
