package io.shareddb.engine.mysql.query;

import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.mysql.client.EngineErrors;
import io.shareddb.engine.mysql.sql.SqlTokens;
import java.sql.SQLException;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Converts database errors to API problems. The problem code is the error as the MySQL client displays it. Stateless.
 */
final class SqlProblems {
    private static final String MANUAL_HINT = "; check the manual";

    /** The keywords that can start a MariaDB or MySQL statement. */
    private static final Set<String> LEADING_KEYWORDS = Set.of("""
            ALTER ANALYZE BACKUP BEGIN BINLOG CACHE CALL CASE CHANGE CHECK CHECKSUM CLONE COMMIT CREATE DEALLOCATE
            DECLARE DELETE DESC DESCRIBE DO DROP EXECUTE EXPLAIN FLUSH FOR GET GRANT HANDLER HELP IF IMPORT INSERT
            INSTALL KILL LOAD LOCK LOOP OPTIMIZE PREPARE PURGE RELEASE RENAME REPAIR REPEAT REPLACE RESET RESIGNAL
            RESTART REVOKE ROLLBACK SAVEPOINT SELECT SET SHOW SHUTDOWN SIGNAL START STOP TABLE TRUNCATE UNINSTALL
            UNLOCK UPDATE USE VALUES WHILE WITH XA""".split("\\s", -1));

    private SqlProblems() {}

    /** Converts {@code error} to a problem with a matching HTTP status. */
    static ProblemException of(SQLException error) {
        return ProblemException.findIn(error).orElseGet(() -> new ProblemException(problem(error)));
    }

    /** Throws a syntax error if {@code sql} was rejected as a write but does not start with a statement keyword. */
    static void checkFirstWord(String sql, SQLException error) {
        if (error.getErrorCode() == EngineErrors.READ_ONLY_TRANSACTION) {
            unknownFirstWord(sql).ifPresent(word -> {
                throw new ProblemException(new Problem(
                        400,
                        "ERROR " + EngineErrors.SYNTAX_ERROR + " (42000)",
                        "You have an error in your SQL syntax",
                        "no statement begins with '" + word + "'"));
            });
        }
    }

    private static Problem problem(SQLException error) {
        String message = String.valueOf(error.getMessage());
        String sqlState = error.getSQLState() == null ? "" : error.getSQLState();
        String code = "ERROR " + error.getErrorCode() + " (" + (sqlState.isEmpty() ? "HY000" : sqlState) + ")";
        int errorCode = error.getErrorCode();
        if (errorCode == EngineErrors.READ_ONLY_TRANSACTION) {
            return Problem.readOnly();
        }
        if (errorCode == EngineErrors.SYNTAX_ERROR && message.contains(MANUAL_HINT)) {
            int near = message.indexOf("near '");
            return new Problem(
                    400,
                    code,
                    message.substring(0, message.indexOf(MANUAL_HINT)),
                    near < 0 ? message : message.substring(near));
        }
        Problem problem = new Problem(status(errorCode, sqlState), code, message, "the engine returned an error");
        if (sqlState.equals("40001")) {
            return problem.withRemedy("Nothing was changed. Try again.");
        }
        if (sqlState.startsWith("08")) {
            return problem.withRemedy("If the statement was a write, check whether it was committed before you retry.");
        }
        return EngineErrors.ACCESS_DENIED.contains(errorCode)
                ? problem.withRemedy("Use an account with the required privilege, or grant the privilege.")
                : problem;
    }

    private static int status(int errorCode, String sqlState) {
        if (EngineErrors.LOGIN_REFUSED.contains(errorCode)) {
            return 401;
        }
        if (EngineErrors.ACCESS_DENIED.contains(errorCode)) {
            return 403;
        }
        if (sqlState.startsWith("23")) {
            return 409;
        }
        boolean retryable = sqlState.startsWith("08")
                || sqlState.equals("40001")
                || errorCode == EngineErrors.OPTION_PREVENTS_STATEMENT
                || errorCode == EngineErrors.TOO_MANY_CONNECTIONS;
        return retryable ? 503 : 400;
    }

    /**
     * Returns the first word of {@code sql}, ignoring comments, if that word cannot start a statement. A read-only
     * session rejects a mistyped statement like a write, so the result only selects the error message.
     */
    private static Optional<String> unknownFirstWord(String sql) {
        SqlTokens tokens = new SqlTokens(sql, true);
        while (tokens.advanceWithComments() != SqlTokens.Kind.END) {
            if (tokens.opensExecutableComment()) {
                return Optional.empty(); // Engines execute such comments.
            }
            if (tokens.kind() == SqlTokens.Kind.COMMENT || tokens.isQuoted()) {
                continue;
            }
            for (int index = tokens.begin(); index < tokens.mark(); index++) {
                if (Character.isLetter(sql.charAt(index))) {
                    return Optional.of(wordAt(sql, index))
                            .filter(word -> !LEADING_KEYWORDS.contains(word.toUpperCase(Locale.ROOT)));
                }
            }
        }
        return Optional.empty();
    }

    private static String wordAt(String sql, int start) {
        int end = start;
        while (end < sql.length() && Character.isLetterOrDigit(sql.charAt(end))) {
            end++;
        }
        return sql.substring(start, end);
    }
}
