package io.shareddb.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class OperatorProcessTest {
    @Test
    void settingsOfTheShellAreNotInheritedUnderAnyName() {
        assertThat(List.of(
                        "CLIENT_PORT",
                        "SHAREDDB_CLIENT_PORT",
                        "API_PORT",
                        "SHAREDDB_DB_PORT",
                        "WHITELIST",
                        "authMasterOnly"))
                .noneMatch(OperatorProcess::isInherited);
    }

    @Test
    void backupSettingsAndOtherVariablesAreInherited() {
        assertThat(List.of("BACKUP_KEY", "SHAREDDB_BACKUP_KEY", "PATH")).allMatch(OperatorProcess::isInherited);
    }
}
