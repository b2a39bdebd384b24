package io.shareddb.engine.mysql.managed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UserOptionsTest {
    @Test
    void valuesMayBeQuotedOrEmpty() {
        assertThat(UserOptions.parse(
                        "--slow-query-log  --sql_mode= --init-connect='SET @a = 1' --binlog-cache-size=1M"))
                .containsExactly(
                        "--slow-query-log", "--sql_mode=", "--init-connect=SET @a = 1", "--binlog-cache-size=1M");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--innodb-undo-directory=/undo",
                "--aria-log-dir-path=/aria",
                "--skip-log-bin",
                "--loose-binlog_format=STATEMENT",
                "--datadir=/x",
                "--skip-grant",
                "--bind=0.0.0.0",
                "-u root",
                "--a b",
                "--a='b"
            })
    void reservedAndMalformedOptionsAreRefused(String text) {
        assertThatThrownBy(() -> UserOptions.parse(text)).isInstanceOf(IllegalArgumentException.class);
    }
}
