package io.shareddb.api.admin.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.admin.Freshness;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import io.shareddb.engine.metadata.MetadataStore.TokenRecords;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests two nodes that share their stored tokens. */
class ApiTokensTest {
    private Instant now = Instant.parse("2030-01-01T00:00:00Z");
    private final InstantSource time = () -> now;
    private final TokenRecords records = new MemoryTokenRecords();
    private final ApiTokens node = new ApiTokens(records, time.withZone(ZoneOffset.UTC));
    private final ApiTokens otherNode = new ApiTokens(records, time.withZone(ZoneOffset.UTC));
    private final ApiTokens.Created created = otherNode.add("shop", Scope.READ, Duration.ofDays(1), "root");

    private boolean isAccepted() {
        return node.find(created.token(), Freshness.CONFIRMED).isPresent();
    }

    @Test
    void tokenExpiresEvenWhileItIsCached() {
        now = now.plus(Duration.ofDays(1)).minusMillis(1);
        assertThat(isAccepted()).isTrue();

        now = now.plusMillis(1);
        assertThat(isAccepted()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {5, -3600})
    void revocationOnAnotherNodeAppliesAfterFiveSecondsOrABackwardClockStep(int seconds) {
        assertThat(isAccepted()).isTrue();
        otherNode.revoke(created.about().id());

        now = now.plusSeconds(seconds);
        assertThat(isAccepted()).isFalse();
    }

    @Test
    void checkWithoutALeaderDoesNotConfirmAToken() {
        assertThat(node.find(created.token(), Freshness.LOCAL)).isPresent();
        otherNode.revoke(created.about().id());

        assertThat(isAccepted()).isFalse();
    }

    @Test
    void revocationOfAnUnknownIdIsNotReportedAsASuccess() {
        assertThatThrownBy(() -> node.revoke("shop"))
                .isInstanceOfSatisfying(
                        ProblemException.class,
                        e -> assertThat(e.problem().status()).isEqualTo(404));
        assertThat(isAccepted()).isTrue();
    }
}
