package io.shareddb.proxy.mysql.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.role.NodeState;
import io.shareddb.engine.role.RoleView;
import io.shareddb.proxy.FakeHost;
import io.shareddb.proxy.WireProtocol;
import io.shareddb.proxy.config.AddressAllowList;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.core.FailedLogins;
import io.shareddb.proxy.mysql.auth.Accounts;
import java.io.IOException;
import java.net.InetAddress;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests logins on a follower that has neither an engine nor accounts. */
class RefusedLoginTest {
    private static final ProxyConfig CONFIG = ProxyConfig.of("127.0.0.1", 0, AddressAllowList.parse("127.0.0.1"));
    private static final InetAddress CLIENT = InetAddress.getLoopbackAddress();

    private final FakeHost host = new FakeHost();
    private final List<String> lookups = host.accountLookups;

    @BeforeEach
    void followNoLeader() {
        host.writable = false;
    }

    private static Connection connect(int port, String user) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:mysql://127.0.0.1:" + port + "/?sslMode=DISABLED&allowPublicKeyRetrieval=true", user, "");
    }

    private static int errorCode(int port, String user) {
        return catchThrowableOfType(
                        SQLException.class, () -> connect(port, user).close())
                .getErrorCode();
    }

    @Test
    void blockedAccountIsRefusedWithoutALookup() throws IOException {
        FailedLogins failures = new FailedLogins(() -> 0);
        for (int guess = 0; guess < 6; guess++) {
            assertThat(failures.schedule(CLIENT, "app", false)).isPresent();
        }
        Accounts accounts = (user, address) -> {
            lookups.add(user);
            return CompletableFuture.completedFuture(Optional.empty());
        };

        try (MySqlEndpoint proxy = new MySqlEndpoint(CONFIG, new HostedClusterAccess(host), host, accounts, failures)) {
            proxy.listen();

            assertThat(errorCode(proxy.port(), "app")).isEqualTo(1129);
            assertThat(errorCode(proxy.port(), "other")).isEqualTo(1045);
            assertThat(lookups).containsExactly("other");
        }
    }

    @Test
    void fencedNodeDoesNotReadTheOutdatedAccountsOfItsEngine() {
        FakeHost fenced = new FakeHost() {
            @Override
            public RoleView role() {
                return new RoleView(NodeState.FAILED, "its disk does not respond", epoch, leader, false, false, false);
            }

            @Override
            public Optional<EngineProcess> runningEngine() {
                throw new AssertionError("the local engine was consulted");
            }
        };
        fenced.follow();

        assertThat(new HostedClusterAccess(fenced).accounts()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true, 1290", "false, 1045"})
    void followerChecksPasswordsUnlessLoginsAreLimitedToTheLeader(boolean leaderOnly, int error) throws IOException {
        var logins = new WireProtocol.LoginPolicy(user -> true, leaderOnly, "", () -> true, List::of);
        try (MySqlNodeProxy proxy = new MySqlNodeProxy(CONFIG, logins, host)) {
            proxy.endpoint().listen();

            assertThat(errorCode(proxy.endpoint().port(), "app")).isEqualTo(error);
        }
    }
}
