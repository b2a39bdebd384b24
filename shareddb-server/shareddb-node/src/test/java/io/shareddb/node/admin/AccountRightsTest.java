package io.shareddb.node.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.admin.Scope;
import io.shareddb.proxy.SessionMonitor;
import io.shareddb.proxy.stats.Observation;
import io.shareddb.proxy.stats.SessionActivity;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccountRightsTest {
    private final CompletableFuture<Boolean> privilege = new CompletableFuture<>();
    private final FakeSessions sessions = new FakeSessions();
    private final AccountRights rights = new AccountRights(sessions);

    private static Caller caller(String address) {
        return new Caller("app", Scope.WRITE, address, new Caller.Login("app", "secret"));
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.1, true, true", "192.0.2.1, false, false", "[invalid], true, false"})
    void accountNeedsThePrivilegeAtAValidAddress(String address, boolean granted, boolean allowed) {
        privilege.complete(granted);

        assertThat(rights.mayViewAll(caller(address))).isEqualTo(allowed);
        assertThat(rights.mayKill(caller(address), sessions)).isEqualTo(allowed);
    }

    @Test
    void tokenGainsNothingFromTheNameOfAnAccount() {
        assertThat(rights.mayKill(new Caller("owner", Scope.WRITE, "192.0.2.1", null), sessions))
                .isFalse();
    }

    @Test
    void failedCheckFailsTheRequest() {
        privilege.completeExceptionally(new IOException("no engine"));

        assertThatThrownBy(() -> rights.mayKill(caller("192.0.2.1"), sessions)).hasRootCauseMessage("no engine");
    }

    @Test
    void interruptedCheckFailsTheRequest() {
        Throwable failure = catchThrowable(() -> {
            Thread.currentThread().interrupt();
            rights.mayViewAll(caller("192.0.2.1"));
        });

        assertThat(Thread.interrupted()).isTrue();
        assertThat(failure).isInstanceOf(ProblemException.class);
    }

    private final class FakeSessions implements SessionMonitor, SessionMonitor.Owner {
        @Override
        public String user() {
            return "owner";
        }

        @Override
        public CompletionStage<Boolean> mayBeKilledBy(String killer, InetAddress address) {
            return privilege;
        }

        @Override
        public CompletionStage<Boolean> maySeeAll(String user, InetAddress address) {
            return privilege;
        }

        @Override
        public CompletionStage<List<SessionActivity>> all() {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean hasStatementLongerThan(Duration limit) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void observe(Duration limit, LongFunction<@Nullable Observation> engine) {
            throw new UnsupportedOperationException();
        }

        @Override
        public String redact(String statement) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Optional<SessionMonitor.Owner>> owner(long id) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Optional<String>> kill(long id, boolean queryOnly) {
            throw new UnsupportedOperationException();
        }
    }
}
