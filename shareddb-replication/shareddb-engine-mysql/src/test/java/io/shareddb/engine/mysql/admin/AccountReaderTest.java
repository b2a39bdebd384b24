package io.shareddb.engine.mysql.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.mysql.admin.AccountReader.Account;
import io.shareddb.protocol.wire.Bytes;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** Parses the output of {@code SHOW CREATE USER} from MariaDB 10.11, MariaDB 11.4 and MySQL 9.7. */
class AccountReaderTest {
    private static final String HASH = "*3FBEFEC33FD8E842761B011670846D73057E67BE";

    private static Account parsed(String method, String stored, boolean locked) {
        return new Account("a", "%", method, Bytes.of(stored.getBytes(StandardCharsets.ISO_8859_1)), locked);
    }

    private static Account parse(String rest) {
        return AccountReader.parse("a", "%", "CREATE USER `a`@`%`" + rest);
    }

    @Test
    void mariaDbNamesNoMethodForPasswords() {
        assertThat(parse("")).isEqualTo(parsed("mysql_native_password", "", false));
        assertThat(parse(" IDENTIFIED BY PASSWORD '" + HASH + "'"))
                .isEqualTo(parsed("mysql_native_password", HASH, false));
        assertThat(parse(" IDENTIFIED BY PASSWORD '" + HASH + "' REQUIRE SSL WITH MAX_USER_CONNECTIONS 3 ACCOUNT LOCK"))
                .isEqualTo(parsed("mysql_native_password", HASH, true));
    }

    @Test
    void ofSeveralMethodsThePasswordsIsTaken() {
        assertThat(parse(" IDENTIFIED VIA mysql_native_password USING '" + HASH + "' OR unix_socket"))
                .isEqualTo(parsed("mysql_native_password", HASH, false));
        assertThat(parse(" IDENTIFIED VIA ed25519 USING 'Gv2J' OR mysql_native_password USING '" + HASH + "'"))
                .isEqualTo(parsed("mysql_native_password", HASH, false));
        assertThat(parse(" IDENTIFIED VIA unix_socket")).isEqualTo(parsed("unix_socket", "", false));
    }

    @Test
    void mySqlWritesHashesInHexadecimal() {
        String rest = " REQUIRE NONE PASSWORD EXPIRE DEFAULT ACCOUNT UNLOCK PASSWORD HISTORY DEFAULT";
        assertThat(parse(" IDENTIFIED WITH 'caching_sha2_password' AS 0x244124" + rest))
                .isEqualTo(parsed("caching_sha2_password", "$A$", false));
        assertThat(parse(" IDENTIFIED WITH 'caching_sha2_password'" + rest))
                .isEqualTo(parsed("caching_sha2_password", "", false));
    }
}
