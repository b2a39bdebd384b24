package io.shareddb.engine.mysql.flavor;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.mysql.MySqlProvider;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EngineBugTest {
    @ParameterizedTest
    @CsvSource({
        "11.4.10-MariaDB-log, true",
        "11.4.11-MariaDB-log, false",
        "10.11.19-MariaDB-0+deb12u1, false",
        "11.7.20-MariaDB, true",
        "9.6.0, false",
        "'', true"
    })
    void oneMemberWithoutAKnownFixAffectsTheCluster(String version, boolean affected) {
        assertThat(EngineBug.affecting(List.of("11.8.7-MariaDB", version)).contains(EngineBug.WRONG_ROW))
                .isEqualTo(affected);
    }

    @ParameterizedTest
    @CsvSource({
        "11.4.12-MariaDB-log, true",
        "11.4.13-MariaDB-log, false",
        "10.11.19-MariaDB-0+deb12u1, false",
        "12.1.2-MariaDB, true",
        "13.0.1-MariaDB, true",
        "13.1.1-MariaDB, false",
        "9.6.0, false"
    })
    void enginesThatLetAccountsRemovePasswordsGetAWarning(String version, boolean warns) {
        assertThat(new MySqlProvider().vulnerability(version).contains("MDEV-40470"))
                .isEqualTo(warns);
    }
}
