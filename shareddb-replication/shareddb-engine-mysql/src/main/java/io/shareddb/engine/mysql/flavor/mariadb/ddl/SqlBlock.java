package io.shareddb.engine.mysql.flavor.mariadb.ddl;

import io.shareddb.engine.mysql.sql.TextTooLargeException;

/** Builds the text of a compound statement from top to bottom. Not thread-safe. */
final class SqlBlock {
    private final StringBuilder text = new StringBuilder(4_096);
    private final boolean backslashEscapes;

    SqlBlock(boolean backslashEscapes) {
        this.backslashEscapes = backslashEscapes;
    }

    static String literal(String text, boolean backslashEscapes) {
        TextTooLargeException.check(text);
        String escaped = text.replace("'", "''");
        return "'" + (backslashEscapes ? escaped.replace("\\", "\\\\") : escaped) + "'";
    }

    String literal(String value) {
        return literal(value, backslashEscapes);
    }

    /** Adds a clause that is followed by statements, such as {@code IF … THEN}. */
    void addClause(String clause) {
        text.append(clause).append(' ');
    }

    void addStatement(String sql) {
        TextTooLargeException.check(text.append(sql).append("; "));
    }

    /**
     * Adds a statement as dynamic SQL, which is parsed only when it is executed. This is the only way to use
     * {@code LOCK TABLES} in a block.
     */
    void addDynamic(String sql) {
        addStatement("EXECUTE IMMEDIATE " + literal(sql));
    }

    /** Adds a dynamic statement whose text is the concatenation of the values of {@code expressions}. */
    void addConcatenated(String... expressions) {
        addStatement("EXECUTE IMMEDIATE CONCAT_WS(' '," + String.join(",", expressions) + ")");
    }

    void addIf(String condition, Runnable statements) {
        addClause("IF " + condition + " THEN");
        statements.run();
        addStatement("END IF");
    }

    /** Adds a statement that raises error 1235 with the given message. */
    void addError(String message) {
        addStatement("SIGNAL SQLSTATE '42000' SET MYSQL_ERRNO=1235, MESSAGE_TEXT=" + literal(message));
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
