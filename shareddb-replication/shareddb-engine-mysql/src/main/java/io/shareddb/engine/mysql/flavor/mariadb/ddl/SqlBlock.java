package io.shareddb.engine.mysql.flavor.mariadb.ddl;

import io.shareddb.engine.mysql.sql.TextTooLargeException;

/** The text of a compound statement, written from top to bottom. One thread. */
final class SqlBlock {
    private final StringBuilder text = new StringBuilder(4_096);
    private final boolean backslashEscapes;

    SqlBlock(boolean backslashEscapes) {
        this.backslashEscapes = backslashEscapes;
    }

    static String literal(String text, boolean backslashEscapes) {
        TextTooLargeException.check(text);
        String doubled = text.replace("'", "''");
        return "'" + (backslashEscapes ? doubled.replace("\\", "\\\\") : doubled) + "'";
    }

    String literal(String value) {
        return literal(value, backslashEscapes);
    }

    /** Adds what statements follow, such as {@code IF … THEN}. */
    void open(String clause) {
        text.append(clause).append(' ');
    }

    void statement(String sql) {
        TextTooLargeException.check(text.append(sql).append("; "));
    }

    /** Adds a statement that is parsed when its turn comes. Blocks permit {@code LOCK TABLES} in no other way. */
    void dynamic(String sql) {
        statement("EXECUTE IMMEDIATE " + literal(sql));
    }

    /** Adds a statement whose text is made of the results of {@code expressions}. */
    void assembled(String... expressions) {
        statement("EXECUTE IMMEDIATE CONCAT_WS(' '," + String.join(",", expressions) + ")");
    }

    void when(String condition, Runnable statements) {
        open("IF " + condition + " THEN");
        statements.run();
        statement("END IF");
    }

    /** Adds error 1235. */
    void refuse(String message) {
        statement("SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO=1235, MESSAGE_TEXT=" + literal(message));
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
