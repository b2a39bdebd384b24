package io.shareddb.server.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.api.peer.ClusterService.AccountQuery;
import io.shareddb.engine.spi.EngineAccount;
import io.shareddb.log.history.HistoryFixture;
import io.shareddb.log.history.LogHistory;
import io.shareddb.node.accounts.AccountOperations;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AccountOperationsTest {
    @Test
    void nodeThatLagsBehindTheAskingNodeReturnsNoAccounts(@TempDir Path directory) {
        List<EngineAccount> accounts = List.of(new EngineAccount("app", "%", "mysql_native_password", "2a41", false));
        try (LogHistory empty = new HistoryFixture(directory).history) {
            assertThat(AccountOperations.findLocal(new AccountQuery("app", 0), empty, user -> accounts)
                            .accounts())
                    .isEqualTo(accounts);
            assertThatThrownBy(() -> AccountOperations.findLocal(new AccountQuery("app", 1), empty, user -> accounts))
                    .hasMessageContaining("lacks transaction 1");
        }
    }
}
