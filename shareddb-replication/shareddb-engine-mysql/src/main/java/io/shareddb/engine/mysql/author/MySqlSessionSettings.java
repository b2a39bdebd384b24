package io.shareddb.engine.mysql.author;

import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.sql.DdlSetting;
import java.util.EnumMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads the variables of another session from MySQL's performance schema. Stateless. */
final class MySqlSessionSettings {
    private static final String QUERY = "SELECT variable_name AS name,"
            + " own.variable_value AS value FROM performance_schema.variables_by_thread own"
            + " JOIN performance_schema.global_variables shared USING (variable_name)"
            + " WHERE own.variable_value<>shared.variable_value AND variable_name IN "
            + DdlSetting.REPLICATED_ON_MYSQL.stream()
                    .map(DdlSetting::variable)
                    .collect(Collectors.joining("','", "('", "')"))
            + " AND own.thread_id=";

    private MySqlSessionSettings() {}

    /** Returns the variables that differ from the global ones. The performance schema needs the lock on accounts. */
    static Map<DdlSetting, String> read(AdminSession session, long connectionId) {
        String thread =
                session.value("SELECT IF(@@performance_schema, IFNULL(PS_THREAD_ID(" + connectionId + "), 0), 0)");
        Map<DdlSetting, String> settings = new EnumMap<>(DdlSetting.class);
        for (Map<String, @Nullable String> row : session.rows(QUERY + thread)) {
            DdlSetting.named(AdminSession.text(row, "name"))
                    .ifPresent(setting -> settings.put(setting, AdminSession.text(row, "value")));
        }
        return settings;
    }
}
