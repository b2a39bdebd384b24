package io.shareddb.engine.mysql.flavor;

import static org.assertj.core.api.Assertions.assertThat;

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
}
