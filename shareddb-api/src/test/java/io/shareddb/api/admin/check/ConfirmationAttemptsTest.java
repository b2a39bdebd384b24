package io.shareddb.api.admin.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.api.admin.check.ConfirmationAttempts.Subject;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ConfirmationAttemptsTest {
    private static final Subject WAITING = new Subject("node3", 7);

    private final ConfirmationAttempts attempts = new ConfirmationAttempts();

    @Test
    void differingFollowerIsComparedAgainOnlyWhenItCanReseed() {
        assertThat(attempts.isDue(WAITING, true)).isTrue();
        attempts.recordDifference(WAITING);

        assertThat(attempts.isDue(WAITING, true)).isFalse();
        assertThat(attempts.isDue(WAITING, false)).isTrue();
    }

    @Test
    void resultAppliesToOneSchemaChangeOfAFollowerThatStillWaits() {
        attempts.recordDifference(WAITING);
        assertThat(attempts.isDue(new Subject("node3", 8), true)).isTrue();
        assertThat(attempts.isDue(new Subject("node4", 7), true)).isTrue();

        attempts.retain(Set.of("node3"));
        assertThat(attempts.isDue(WAITING, true)).isFalse();
        attempts.retain(Set.of("node4"));
        assertThat(attempts.isDue(WAITING, true)).isTrue();
    }

    @Test
    void tableThatCannotBeComparedEventuallyNeedsACopy() {
        for (int i = 1; i < ConfirmationAttempts.MAX_INCONCLUSIVE; i++) {
            assertThat(attempts.recordInconclusive(WAITING)).isFalse();
            assertThat(attempts.isDue(WAITING, true)).isTrue();
        }

        assertThat(attempts.recordInconclusive(WAITING)).isTrue();
        assertThat(attempts.isDue(WAITING, true)).isFalse();
    }
}
