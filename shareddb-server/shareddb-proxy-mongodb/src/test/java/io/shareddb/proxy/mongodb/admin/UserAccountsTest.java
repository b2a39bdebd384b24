package io.shareddb.proxy.mongodb.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.Freshness;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.mongodb.process.KeyFile;
import io.shareddb.proxy.FakeHost;
import io.shareddb.proxy.mongodb.session.ProxyNode;
import io.shareddb.proxy.mongodb.session.TestNodes;
import java.net.InetAddress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the refusals that need no engine. The host fails any attempt to reach one. */
class UserAccountsTest {
    private static final InetAddress CLIENT = InetAddress.getLoopbackAddress();

    private final ProxyNode node = TestNodes.create(new FakeHost(), "127.0.0.1", false);
    private final UserAccounts accounts = new UserAccounts(node, 0);

    @AfterEach
    void close() {
        accounts.close();
        node.engine().close();
    }

    private int refusal(String user, String password) {
        Caller.Login login = new Caller.Login(user, password);
        return catchThrowableOfType(
                        ProblemException.class, () -> accounts.authenticate(login, CLIENT, Freshness.CONFIRMED))
                .problem()
                .status();
    }

    @Test
    void passwordOfABlockedClientIsNotChecked() {
        for (int guess = 0; guess < 6; guess++) {
            assertThat(node.failedLogins().schedule(CLIENT, "app", false)).isPresent();
        }

        assertThat(refusal("app", "secret")).isEqualTo(429);
    }

    @ParameterizedTest
    @CsvSource({"__system, secret", "'', secret", "app, ''"})
    void internalAccountAndEmptyCredentialsAreDenied(String user, String password) {
        assertThat(refusal(user, password)).isEqualTo(401);
    }

    @Test
    @SuppressWarnings("NullAway") // The refusal must precede any use of the engine.
    void passwordOfTheInternalAccountCannotBeReset() {
        assertThatThrownBy(() -> UserAccounts.resetPassword(null, KeyFile.USER, "new"))
                .hasMessageContaining("the account is internal");
    }
}
