package io.shareddb.proxy.mysql.accounts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.mysql.admin.AccountReader;
import io.shareddb.protocol.auth.CachingSha2Password;
import io.shareddb.protocol.auth.NativePassword;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.proxy.mysql.auth.Accounts;
import io.shareddb.testing.Tags;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a node without a running engine, which reads the accounts from another node. */
class EngineAccountsTest {
    private static final Accounts.Account ROOT = new Accounts.Account("root", Optional.empty(), false);
    private static final Accounts.Account APP = new Accounts.Account("app", Optional.of("app@%"), false);

    private static EngineAccounts accounts(String method, String hash) {
        return new EngineAccounts(
                "root"::equals,
                Optional::empty,
                user -> List.of(new AccountReader.Account(user, "%", method, Bytes.utf8(hash), false)),
                () -> 0);
    }

    private static <T> T await(CompletionStage<T> result) {
        return result.toCompletableFuture().join();
    }

    @Test
    void existingAccountMustPassTheUserFilter() {
        try (EngineAccounts accounts = accounts(NativePassword.NAME, "")) {
            assertThat(await(accounts.find("root", InetAddress.getLoopbackAddress())))
                    .isPresent();
            assertThat(await(accounts.find("app", InetAddress.getLoopbackAddress())))
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {NativePassword.NAME, CachingSha2Password.NAME})
    void invalidHashIsNotTakenForAnEmptyPassword(String method) {
        try (EngineAccounts accounts = accounts(method, "invalid")) {
            assertThat(await(accounts.find("root", InetAddress.getLoopbackAddress())))
                    .isEmpty();
        }
    }

    @Test
    void privilegesThatCannotBeReadGrantNothing() {
        try (EngineAccounts accounts = accounts(NativePassword.NAME, "")) {
            assertGrantsNothing(accounts);
            assertGrantsNothing(new LeaderOnlyAccounts(accounts, () -> true, Optional::empty));
        }
    }

    @Test
    void rejectedLookupGrantsNothing() {
        EngineAccounts accounts = accounts(NativePassword.NAME, "");
        accounts.close();

        assertGrantsNothing(accounts);
    }

    @Test
    @Tag(Tags.SLOW)
    void loginFailsWhileEveryLookupHangs() {
        CompletableFuture<List<AccountReader.Account>> answer = new CompletableFuture<>();
        try (EngineAccounts accounts =
                new EngineAccounts(user -> true, Optional::empty, user -> answer.join(), () -> 0)) {
            assertThat(accounts.find("root", InetAddress.getLoopbackAddress()))
                    .failsWithin(Duration.ofSeconds(30))
                    .withThrowableOfType(ExecutionException.class)
                    .withMessageContaining("cannot check the login");
            answer.complete(List.of());
        }
    }

    private static void assertGrantsNothing(Accounts accounts) {
        assertThat(await(accounts.mayKill(ROOT, APP))).isFalse();
        assertThat(await(accounts.maySeeAllSessions(ROOT))).isFalse();
        assertThatThrownBy(() -> await(accounts.privileges(ROOT))).isInstanceOf(CompletionException.class);
    }
}
