package io.shareddb.engine.mysql.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.mysql.admin.AccountReader.Account;
import io.shareddb.engine.spi.AccountLimits;
import io.shareddb.protocol.wire.Bytes;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** Parses the output of {@code SHOW CREATE USER} from MariaDB 10.11, MariaDB 11.4 and MySQL 9.7. */
class AccountReaderTest {
    private static final String HASH = "*3FBEFEC33FD8E842761B011670846D73057E67BE";

    private static Account account(String method, String authString, boolean locked) {
        return new Account("a", "%", method, Bytes.of(authString.getBytes(StandardCharsets.ISO_8859_1)), locked);
    }

    private static Account parse(String clauses) {
        return AccountReader.parse("a", "%", "CREATE USER `a`@`%`" + clauses);
    }

    @Test
    void mariaDbOmitsPluginNameForPasswords() {
        assertThat(parse("")).isEqualTo(account("mysql_native_password", "", false));
        assertThat(parse(" IDENTIFIED BY PASSWORD '" + HASH + "'"))
                .isEqualTo(account("mysql_native_password", HASH, false));
        assertThat(parse(" IDENTIFIED BY PASSWORD '" + HASH + "' REQUIRE SSL WITH MAX_USER_CONNECTIONS 3 ACCOUNT LOCK"))
                .isEqualTo(account("mysql_native_password", HASH, true));
    }

    @Test
    void prefersPasswordAmongSeveralMethods() {
        assertThat(parse(" IDENTIFIED VIA mysql_native_password USING '" + HASH + "' OR unix_socket"))
                .isEqualTo(account("mysql_native_password", HASH, false));
        assertThat(parse(" IDENTIFIED VIA ed25519 USING 'Gv2J' OR mysql_native_password USING '" + HASH + "'"))
                .isEqualTo(account("mysql_native_password", HASH, false));
        assertThat(parse(" IDENTIFIED VIA unix_socket")).isEqualTo(account("unix_socket", "", false));
    }

    @Test
    void mySqlWritesHashesInHexadecimal() {
        String clauses = " REQUIRE NONE PASSWORD EXPIRE DEFAULT ACCOUNT UNLOCK PASSWORD HISTORY DEFAULT";
        assertThat(parse(" IDENTIFIED WITH 'caching_sha2_password' AS 0x244124" + clauses))
                .isEqualTo(account("caching_sha2_password", "$A$", false));
        assertThat(parse(" IDENTIFIED WITH 'caching_sha2_password'" + clauses))
                .isEqualTo(account("caching_sha2_password", "", false));
    }

    @Test
    void findsTheMostDemandingResourceLimit() {
        assertThat(parse(" WITH MAX_USER_CONNECTIONS 3").limits()).isEqualTo(AccountLimits.NONE);
        assertThat(parse(" WITH MAX_STATEMENT_TIME 0.500000").limits()).isEqualTo(AccountLimits.STATEMENT_TIME);
        assertThat(parse(" IDENTIFIED BY PASSWORD '" + HASH + "' WITH MAX_UPDATES_PER_HOUR 5 MAX_STATEMENT_TIME 1")
                        .limits())
                .isEqualTo(AccountLimits.HOURLY);
    }
}
