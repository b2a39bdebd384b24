package io.shareddb.engine.mysql.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.mysql.history.LoggedStatements.AccountStatements;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class AccountStatementsTest {
    private static final int HEADER_BYTES = 19;

    @Test
    void findsRevokeAfterCommentOfAnyLength() {
        for (int length = 4_000; length < 8_300; length++) {
            String comment = "/*" + "x".repeat(length) + "*/ ";
            assertThat(AccountStatements.mayChangeAccounts(transaction(comment + "REVOKE ALL ON a.* FROM b")))
                    .isTrue();
            assertThat(AccountStatements.mayChangeAccounts(transaction(comment + "DROP TABLE a")))
                    .isFalse();
        }
    }

    @Test
    void observerRecordsSeqOfLastAccountChange() {
        LoggedStatements statements = new LoggedStatements(() -> {});
        statements.onCommitted(1, transaction("GRANT ALL ON a.* TO b"));
        statements.onCommitted(2, transaction("DROP TABLE a"));
        statements.onCommitted(3, null);
        assertThat(statements.accountsSeq()).isEqualTo(1);
    }

    @Test
    void namesOfDatabasesAndTablesAreNoAccountChange() {
        assertThat(AccountStatements.mayChangeAccounts(transaction("BEGIN"))).isFalse();
        assertThat(AccountStatements.mayChangeAccounts(transaction("CREATE TABLE users (password TEXT)")))
                .isFalse();
    }

    /** Returns an empty first event, and a query event in the database {@code users} with an empty checksum. */
    private static ByteBuffer transaction(String sql) {
        String fixedPart = "\0".repeat(8) + (char) "users".length() + "\0".repeat(4);
        byte[] text = (fixedPart + "users\0" + sql + "\0".repeat(4)).getBytes(StandardCharsets.US_ASCII);
        return ByteBuffer.allocate(2 * HEADER_BYTES + text.length)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(9, HEADER_BYTES)
                .put(HEADER_BYTES + 4, (byte) 2)
                .putInt(HEADER_BYTES + 9, HEADER_BYTES + text.length)
                .put(2 * HEADER_BYTES, text);
    }
}
