package io.shareddb.engine.mysql.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecentAccountChangesTest {
    private final RecentAccountChanges changes = new RecentAccountChanges();

    private void commit(long seq, String sql) {
        changes.add(seq, Unpooled.copiedBuffer(sql, StandardCharsets.UTF_8));
    }

    @Test
    void changeOfAnotherAccountAddsNone() {
        commit(5, "CREATE USER 'wiki'@'%' IDENTIFIED BY 'secret'");

        assertThat(changes.mayHaveAdded("shop", 4)).isFalse();
        assertThat(changes.mayHaveAdded("wiki", 4)).isTrue();
        assertThat(changes.mayHaveAdded("wiki", 5)).isFalse();
        assertThat(changes.mayHaveAdded("café", 4))
                .as("a name with several encodings")
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "RENAME USER wiki TO shop@localhost",
                "GRANT SELECT ON *.* TO `shop`@'10.%' IDENTIFIED BY 'x'",
                "CREATE USER 'sh\\op'@localhost",
                "CREATE USER ''@localhost",
                "GRANT USAGE ON *.* TO CURRENT_USER",
                "flush privileges"
            })
    void statementThatMayAddAMatchingAccountIsFound(String sql) {
        commit(5, sql);
        commit(6, "DROP USER wiki");

        assertThat(changes.mayHaveAdded("shop", 4)).isTrue();
        assertThat(changes.mayHaveAdded("shop", 5)).isFalse();
    }

    @Test
    void forgottenStatementsMayHaveAddedAnyAccount() {
        commit(1, "CREATE USER wiki" + " ".repeat(5000));
        assertThat(changes.mayHaveAdded("shop", 0)).isTrue();

        for (int seq = 2; seq < 1000; seq++) {
            commit(seq, "DROP USER wiki");
        }

        assertThat(changes.mayHaveAdded("shop", 500)).isTrue();
        assertThat(changes.mayHaveAdded("shop", 900)).isFalse();
    }
}
