package io.shareddb.engine.postgresql.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.postgresql.process.ServerSettings;
import io.shareddb.engine.settings.EngineSetting.Effect;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SettingPolicyTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "synchronous_commit",
                "synchronous_standby_names",
                "wal_level",
                "recovery_min_apply_delay",
                "archive_command",
                "ssl_passphrase_command",
                "dynamic_library_path",
                "extension_control_path",
                "session_preload_libraries",
                "output_plugin_libraries",
                "jit_provider",
                "log_directory",
                "log_filename",
                "client_min_messages",
                "shareddb.extensions",
                "pg_partman_bgw.role",
                "pgaudit.log_directory",
                "plperl.on_init"
            })
    void settingThatEndangersReplicationOrTheNodeIsRefused(String name) {
        assertThat(SettingPolicy.refusal(name, true)).isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "shared_buffers",
                "max_connections",
                "log_min_duration_statement",
                "search_path",
                "log_temp_files",
                "max_slot_wal_keep_size",
                "auto_explain.log_min_duration"
            })
    void ordinarySettingIsAllowed(String name) {
        assertThat(SettingPolicy.refusal(name, true)).isEmpty();
    }

    @Test
    void settingThatTheEngineDoesNotDescribeIsRefused() {
        assertThat(SettingPolicy.refusal("zero_damaged_pages", false)).contains("developer option");
    }

    @Test
    void nodeCannotHaveItsOwnLimitBecauseAPromotionWouldSpreadIt() {
        assertThat(SettingPolicy.effect("work_mem", "Resource Usage / Memory")).isEqualTo(Effect.RESOURCES);
        assertThat(SettingPolicy.effect("max_prepared_transactions", "Resource Usage / Memory"))
                .isEqualTo(Effect.OTHER);
    }

    @Test
    void clusterReplacesOnlyTheOptionalLibraries() {
        ServerSettings own = new ServerSettings(Map.of(ServerSettings.PRELOAD, "pg_stat_statements,pg_cron, pgaudit"));
        assertThat(own.withOptionalLibraries("auto_explain").values())
                .containsEntry(ServerSettings.PRELOAD, "pg_stat_statements,pg_cron,auto_explain");
        assertThat(ServerSettings.isOptionalLibrary("pg_stat_/../other")).isFalse();
    }
}
