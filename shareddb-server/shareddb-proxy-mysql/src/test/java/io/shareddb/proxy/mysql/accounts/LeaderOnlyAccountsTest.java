package io.shareddb.proxy.mysql.accounts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.Credentials;
import io.shareddb.protocol.packet.SqlException;
import io.shareddb.proxy.mysql.auth.Accounts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class LeaderOnlyAccountsTest {
    private static final InetAddress CLIENT = InetAddress.getLoopbackAddress();

    private boolean isLeader;
    private Optional<InetSocketAddress> leader = Optional.empty();
    private final Accounts accounts =
            new LeaderOnlyAccounts(Accounts.single(new Credentials("root", "secret")), () -> isLeader, () -> leader);

    private CompletableFuture<Optional<Accounts.Entry>> find(String user) {
        return accounts.find(user, CLIENT).toCompletableFuture();
    }

    @Test
    void leaderAdmitsOnlyExistingAccounts() {
        isLeader = true;

        assertThat(find("root").join()).isPresent();
        assertThat(find("nobody").join()).isEmpty();
    }

    @Test
    void followerNamesTheLeaderInsteadOfDenyingAccess() {
        leader = Optional.of(InetSocketAddress.createUnresolved("db2.example.org", 3307));

        assertThatThrownBy(() -> find("root").join())
                .isInstanceOf(CompletionException.class)
                .cause()
                .isInstanceOf(SqlException.class)
                .hasMessageContaining("1290 (08004)")
                .hasMessageContaining("LOGIN_ON_LEADER_ONLY")
                .hasMessageContaining("connect to db2.example.org:3307");
    }

    @Test
    void errorReportsThatNoLeaderIsKnown() {
        assertThatThrownBy(() -> find("root").join()).hasMessageContaining("no leader is known now, try again");
    }

    @Test
    void followerAdmitsCallersOfTheApi() {
        assertThat(accounts.forAnyNode()
                        .find("root", CLIENT)
                        .toCompletableFuture()
                        .join())
                .isPresent();
    }
}
