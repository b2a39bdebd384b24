package io.shareddb.proxy.postgresql.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.shareddb.engine.admin.Caller;
import io.shareddb.engine.admin.Freshness;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.sql.SqlConnections;
import io.shareddb.proxy.postgresql.session.PostgresHost;
import java.net.InetAddress;
import java.sql.SQLException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoleAccountsTest {
    @ParameterizedTest
    @CsvSource({"53400, 429", "28P01, 401", "28000, 401", "53300, 503", "57P03, 503"})
    void blockedLoginDiffersFromAWrongPasswordAndAnOutage(String sqlState, int status) {
        SqlConnections refusing = (caller, options) -> {
            throw new SQLException("refused", sqlState);
        };
        Caller.Login login = new Caller.Login("app", "secret");

        try (RoleAccounts accounts = new RoleAccounts(refusing, new PostgresHost())) {
            ProblemException refusal = catchThrowableOfType(
                    ProblemException.class,
                    () -> accounts.authenticate(login, InetAddress.getLoopbackAddress(), Freshness.CONFIRMED));

            assertThat(refusal.problem().status()).isEqualTo(status);
        }
    }
}
