package io.shareddb.engine.mysql.sql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HiddenSqlTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET STATEMENT a=LENGTH('x\\') FOR DROP USER u -- ') FOR ANALYZE TABLE t",
                "/*!SET*/ statement a=\"x\\\" FOR DROP USER u -- \" FOR ANALYZE TABLE t",
                "SET STATEMENT a=1 FOR SET STATEMENT b=@`é` FOR DROP USER u -- ` FOR ANALYZE TABLE t",
                "SET STATEMENT a=SUBSTR(1 FROM 1 FOR TRUNCATE(1,1))+'\\' FOR DROP USER u -- ' FOR ANALYZE TABLE t",
                "SET STATEMENT a=[ FOR DROP ] FOR ANALYZE TABLE t",
                "SET --\177\nSTATEMENT a=1 FOR ANALYZE TABLE t",
                "\240SET STATEMENT a=1 FOR ANALYZE TABLE t",
                "GRANT \240PROXY ON a TO a",
                "GRANT PROXY ON a TO a IDENTIFIED BY 'x\\', root IDENTIFIED BY \"y\" -- '",
                "SET PASSWORD FOR 'a'@'%'='',PASSWORD FOR root=''#'"
            })
    void findsForgeableStatements(String sql) {
        assertThat(new HiddenSql(sql, false).isForgeable()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "COMMIT",
                "SAVEPOINT `é`",
                "/* é \\' */ -- é\nDROP TABLE é",
                "/*!50032 DROP TRIGGER IF EXISTS é */",
                "SET STATEMENT sql_mode=REGEXP_REPLACE(@@sql_mode,'[0-9]',',') FOR ALTER TABLE é COMMENT 'it\\'s'",
                "CREATE TABLE é (a INT COMMENT 'it\\'s a SELECT', `select` INT REFERENCES d.select (a))",
                "CREATE VIEW é AS SELECT 'it\\'s'",
                "GRANT é TO a",
                "GRANT é TO proxysql",
                "GRANT ALL ON `a\\_b`.* TO proxy IDENTIFIED BY 'it\\'s'",
                "GRANT PROXY ON ''@'%' TO 'é\\\\a'@'%'",
                "SET DEFAULT ROLE 'é' FOR 'a'@'%'",
                "SET PASSWORD FOR 'é'@'%'='*7446F64EFCFB1294A6DE20CAE7E49C2377A9AA25'"
            })
    void acceptsHonestStatements(String sql) {
        assertThat(new HiddenSql(sql, false).isForgeable()).isFalse();
    }

    @Test
    void paddingHidesNoStatement() {
        assertThat(new HiddenSql("/* padding", true).isForgeable()).isTrue();
        assertThat(new HiddenSql("SET STATE", true).isForgeable()).isTrue();
        assertThat(new HiddenSql("CREATE VIEW v AS SELECT 'a", true).isForgeable())
                .isFalse();
    }
}
