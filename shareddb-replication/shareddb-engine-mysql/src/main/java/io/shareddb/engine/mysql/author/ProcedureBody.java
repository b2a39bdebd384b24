package io.shareddb.engine.mysql.author;

import io.shareddb.engine.mysql.sql.SqlTokens;
import java.util.Set;

/** Rewrites the parts of a statement that no procedure can contain. Stateless. */
final class ProcedureBody {
    /** The keywords after which {@code NOWAIT} is a name. */
    private static final Set<String> BEFORE_NAME =
            Set.of("TABLE", "TABLES", "TRUNCATE", "INDEX", "EXISTS", "ON", "TO", ",", ".");

    private ProcedureBody() {}

    /** Returns the body for {@code sql}, which begins with {@code head}. */
    static String of(String sql, DdlHead head, boolean backslashEscapes) {
        if (head.definesView()) { // The logged text of ALTER VIEW has all clauses of the view.
            return sql.replaceFirst("^ALTER ", "CREATE OR REPLACE ");
        }
        boolean mayWait = head.kind().equals("INDEX")
                || (head.kind().equals("TABLE") && !head.verb().equals("CREATE"));
        return mayWait ? withoutWaits(sql, head, backslashEscapes) : sql;
    }

    /** MySQL refuses a procedure whose comments are not valid {@code utf8mb3}. */
    static String withAsciiComments(String sql, SqlTokens tokens) {
        StringBuilder body = new StringBuilder(sql);
        int gap = 0;
        do {
            tokens.advance();
            int end = tokens.kind() == SqlTokens.Kind.END ? sql.length() : tokens.begin();
            body.replace(gap, end, sql.substring(gap, end).replaceAll("\\P{ASCII}", "?"));
            gap = tokens.mark();
        } while (tokens.kind() != SqlTokens.Kind.END);
        return body.toString();
    }

    /** Removes MariaDB's {@code WAIT n} and {@code NOWAIT}, which an applier ignores anyway. */
    private static String withoutWaits(String sql, DdlHead head, boolean backslashEscapes) {
        StringBuilder body = new StringBuilder();
        SqlTokens tokens = new SqlTokens(sql, backslashEscapes);
        int copied = 0;
        int depth = 0;
        boolean beforeName = false;
        while (tokens.advance() != SqlTokens.Kind.END) {
            int begin = tokens.begin();
            boolean possible = head.verb().equals("ALTER") ? begin == head.end() : depth == 0 && !beforeName;
            if (possible && (tokens.is("NOWAIT") || tokens.is("WAIT"))) {
                if (tokens.is("WAIT")) {
                    tokens.advance();
                }
                body.append(sql, copied, begin);
                copied = tokens.mark();
            }
            depth += tokens.isSymbol('(') ? 1 : tokens.isSymbol(')') ? -1 : 0;
            beforeName = !tokens.isQuoted() && BEFORE_NAME.contains(tokens.upperText());
        }
        return body.append(sql, copied, sql.length()).toString();
    }
}
