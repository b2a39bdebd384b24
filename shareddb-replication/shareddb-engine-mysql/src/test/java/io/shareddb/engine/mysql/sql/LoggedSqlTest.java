package io.shareddb.engine.mysql.sql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoggedSqlTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            ACCOUNTS  | shop  | /* TABLE */ create or replace user a identified by 'x'
            ACCOUNTS  | shop  | /*!50000 ALTER USER a IDENTIFIED BY 'x' */
            ACCOUNTS  | shop  | SET STATEMENT max_statement_time=1 FOR GRANT ALL ON TABLE t TO a IDENTIFIED BY 'x'
            ACCOUNTS  | shop  | SET PASSWORD FOR a = 'x'
            ACCOUNTS  | shop  | /* a comment that is cut off
            SYSTEM    | shop  | CREATE TABLE IF NOT EXISTS shareddb.tokens (id INT)
            SYSTEM    | shop  | CREATE DATABASE IF NOT EXISTS shareddb
            SYSTEM    | shop  | CREATE UNIQUE INDEX i ON `mysql`.t (a)
            SYSTEM    | mysql | TRUNCATE time_zone
            OTHER     | mysql | TRUNCATE TABLE shop.t
            OTHER     | shop  | CREATE TABLE user (role INT)
            OTHER     | shop  | CREATE TABLE mysql (id INT)
            OTHER     | shop  | CREATE DEFINER=user@host SQL SECURITY DEFINER VIEW user AS SELECT 1
            DATABASE  | mysql | DROP DATABASE shop
            SAVEPOINT | mysql | ROLLBACK TO user
            BOUNDARY  | mysql | COMMIT
            """)
    void subjectIsTheFirstObjectNamed(LoggedSql.Subject subject, String database, String text) {
        assertThat(new LoggedSql(database, text).subject()).isEqualTo(subject);
    }

    @Test
    void onlyPasswordsAreRedacted() {
        String table = "CREATE TABLE t (password TEXT DEFAULT 'none') CONNECTION=";
        assertThat(new LoggedSql("", table + "'mysql://a:secret@host' COMMENT 'c'").withoutPasswords())
                .isEqualTo(table + "'…' COMMENT 'c'");
    }
}
