package io.shareddb.server.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.mysql.EngineUnderTest;
import io.shareddb.testing.Tags;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the session variables with which a session could bypass the log. */
@Tag(Tags.CI)
class FencedVariablesIT {
    @TempDir
    static Path directory;

    @Test
    void settingTheCurrentValueIsAllowedButChangingItClosesTheSession() throws Exception {
        List<String> allowed = new ArrayList<>(List.of(
                "SET sql_log_bin=1",
                "SET sql_log_bin=ON, binlog_format=ROW",
                "SET SESSION binlog_format='row'",
                "SET @@session.sql_log_bin=DEFAULT",
                "SET binlog_row_image=FULL",
                "SET GLOBAL binlog_row_metadata='full'",
                "SET binlog_format='MIXED'",
                "SET GLOBAL read_only = OFF",
                "SET @@global.innodb_flush_log_at_trx_commit=2"));
        if (EngineUnderTest.isMySql()) {
            allowed.remove(3); // MySQL has no default for sql_log_bin.
            allowed.addAll(List.of("SET gtid_next=AUTOMATIC", "SET @@session.session_track_gtids=OWN_GTID"));
        }
        try (ProxyEngine engine = ProxyEngine.started(directory);
                TestProxy leader = TestProxy.startLeader(engine);
                TestProxy follower = TestProxy.startFollower(leader, engine)) {
            for (TestProxy proxy : List.of(leader, follower)) {
                try (Connection client = proxy.connect();
                        Statement statement = client.createStatement()) {
                    String session = ProxyEngine.queryValue(client, "SELECT CONNECTION_ID()");
                    for (String sql : allowed) {
                        statement.execute(sql);
                        assertThat(ProxyEngine.queryValue(client, "SELECT CONNECTION_ID()"))
                                .as(sql)
                                .isEqualTo(session);
                    }
                    statement.execute("SET @off = 'SET sql_log_bin=0'");
                    statement.execute("PREPARE roundabout FROM @off");
                    assertThatThrownBy(() -> statement.execute("EXECUTE roundabout"))
                            .hasMessageContaining("sql_log_bin");
                    assertThatThrownBy(() -> statement.execute("SELECT 1")).isInstanceOf(SQLException.class);
                }
            }
        }
    }
}
