package io.shareddb.engine.mysql.flavor;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Makes definitions give the same result on every engine. They travel as text, and each engine computes for itself what
 * the text leaves open: new columns, the order in which rows are numbered, what the settings of the session decide.
 * Stateless and thread-safe.
 */
public interface DefinitionDialect {
    /** Whether {@link #rewrite} has to look at {@code sql}. Cheap for what defines nothing. */
    boolean concerns(CharSequence sql);

    /**
     * A query for the connection that will execute {@code sql}, with one row and one column. {@link #rewrite} needs the
     * answer.
     *
     * @param sql as for {@link #rewrite}
     */
    String question(String sql, boolean backslashEscapes);

    /**
     * What the leader's engine executes in place of {@code sql}.
     *
     * @param sql one character for each byte; one statement or several
     * @param backslashEscapes false when the session's {@code sql_mode} has {@code NO_BACKSLASH_ESCAPES}
     * @param answer to {@link #question}; empty for NULL
     * @param isTemporary whether a name, as the statement has it but in upper case, is that of a temporary table
     */
    Rewriting rewrite(String sql, boolean backslashEscapes, String answer, Predicate<String> isTemporary);

    /**
     * What is executed instead.
     *
     * @param sql in place of the statement
     * @param cleanup statements to execute if it is interrupted
     * @param refusal why nothing is executed, if that is so
     */
    record Rewriting(String sql, List<String> cleanup, Optional<StatementPolicy.Refusal> refusal) {
        public Rewriting {
            cleanup = List.copyOf(cleanup);
        }

        /** It ends the session's {@code LOCK TABLES}. */
        public boolean takesLocks() {
            return !cleanup.isEmpty();
        }

        public static Rewriting to(String sql) {
            return new Rewriting(sql, List.of(), Optional.empty());
        }
    }
}
