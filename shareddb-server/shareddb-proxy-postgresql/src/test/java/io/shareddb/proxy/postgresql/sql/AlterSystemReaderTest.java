package io.shareddb.proxy.postgresql.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.postgresql.server.AlterSystem;
import io.shareddb.engine.postgresql.wire.ErrorResponse;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AlterSystemReaderTest {
    private static SqlStatement classify(String sql) {
        byte[] bytes = sql.getBytes(UTF_8);
        return Classifier.classify(bytes, 0, bytes.length, Classifier.Syntax.STANDARD);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ALTER SYSTEM SET work_mem = '16MB'                      | work_mem         | 16MB
            ; alter /* a */ system set "TimeZone" to "Etc/UTC";;    | timezone         | Etc/UTC
            ALTER SYSTEM SET jit = OFF                              | jit              | off
            ALTER SYSTEM SET temp_file_limit=-1;                    | temp_file_limit  | -1
            ALTER SYSTEM SET seq_page_cost TO +1.5e-3               | seq_page_cost    | 1.5e-3
            ALTER SYSTEM SET geqo_seed = .5                         | geqo_seed        | .5
            ALTER SYSTEM SET datestyle = ISO, 'DMY'                 | datestyle        | iso, DMY
            ALTER SYSTEM SET search_path = "$user", 'a, b', Public  | search_path      | "$user", "a, b", public
            ALTER SYSTEM SET log_line_prefix = 'it''s ä'            | log_line_prefix  | it's ä
            ALTER SYSTEM SET pgaudit.log = $$a'';b$$                | pgaudit.log      | a'';b
            ALTER SYSTEM SET work_mem TO DEFAULT                    | work_mem         |
            ALTER SYSTEM RESET work_mem                             | work_mem         |
            ALTER SYSTEM RESET ALL                                  |                  |
            """)
    void statementIsRead(String sql, @Nullable String name, @Nullable String value) {
        SqlStatement statement = classify(sql);
        assertThat(statement.refusal()).isNull();
        assertThat(statement.alterSystem())
                .isEqualTo(new AlterSystem(Optional.ofNullable(name), Optional.ofNullable(value)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ALTER SYSTEM SET work_mem = 16MB                        | 42601
            ALTER SYSTEM SET work_mem = '16MB                       | 42601
            ALTER SYSTEM SET work_mem = $1                          | 42601
            ALTER SYSTEM SET work_mem =                             | 42601
            ALTER SYSTEM RESET work_mem now                         | 42601
            ALTER SYSTEM SET work_mem = 1, 2                        | 22023
            ALTER SYSTEM SET work_mem = E'\\061'                    | 0A000
            ALTER SYSTEM RESET a; ALTER SYSTEM RESET b              | 25001
            SELECT 1; ALTER SYSTEM RESET ALL                        | 25001
            DO $$ BEGIN ALTER SYSTEM RESET ALL; END $$              | 25001
            """)
    void otherTextIsRefusedAndChangesNothing(String sql, String sqlState) {
        SqlStatement statement = classify(sql);
        assertThat(statement.refusal()).extracting(ErrorResponse::sqlState).isEqualTo(sqlState);
        assertThat(statement.alterSystem()).isNull();
    }
}
