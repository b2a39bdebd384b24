package io.shareddb.engine.mysql.changes;

import io.shareddb.engine.history.changes.ChangeStream;
import io.shareddb.engine.mysql.sql.AlterTable;
import io.shareddb.engine.mysql.sql.DdlParser;
import io.shareddb.engine.mysql.sql.DdlSetting;
import io.shareddb.engine.mysql.sql.LoggedSql;
import io.shareddb.engine.mysql.sql.SqlTokens;
import java.io.IOException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reverses the leader's rewriting of DDL, so that a reader of the change stream gets the client's statement. */
final class ClientDdl {
    /** Matches the temporary columns and tables through which the leader replicates computed values. */
    static final Pattern STAGED_NAME = Pattern.compile("shareddb_\\p{XDigit}{1,8}_(?:\\d+|order|rows)");

    private static final Pattern STEP = Pattern.compile("(?s)(?:ALTER|CREATE|DROP) .*\\b" + STAGED_NAME + "\\b");
    private static final String ADDED_SETTING = Stream.of(DdlSetting.values())
            .map(setting -> setting.variable() + "=DEFAULT")
            .collect(Collectors.joining("|", "(?:", "|old_mode='LOCK_ALTER_TABLE_COPY[\\w,]*')"));
    private static final Pattern ADDED_PREFIX =
            Pattern.compile("^SET STATEMENT (?:" + ADDED_SETTING + "(?:, | ))+FOR ");

    private ClientDdl() {}

    static boolean isStep(String sql) {
        return STEP.matcher(SqlTokens.codeOf(sql)).lookingAt();
    }

    /** Passes {@code statement} to {@code listener}, unless it only prepares a rewritten {@code ALTER TABLE}. */
    static void report(LoggedSql statement, ChangeStream.Listener listener) throws IOException {
        String unmarked = statement.withoutPasswords().replace("ALTER " + AlterTable.SAME_ORDER, "ALTER");
        String logged = ADDED_PREFIX.matcher(unmarked).replaceFirst("");
        String sql = logged.replaceAll("CHANGE COLUMN " + STAGED_NAME + " ", "ADD COLUMN ")
                .replaceFirst("DROP " + STAGED_NAME + ", ", "");
        if (isStep(sql)) {
            return;
        }
        listener.onStatement(statement.database(), sql);
        if (!sql.equals(logged)) {
            ChangeStream.Table table = DdlParser.parse(sql, true).stream()
                    .flatMap(ddl -> ddl.alter().stream())
                    .map(alter -> new ChangeStream.Table(
                            alter.database().isEmpty() ? statement.database() : alter.database(), alter.name()))
                    .findFirst()
                    .orElse(null);
            listener.onOmitted(table, "the computed values of the new columns");
        }
    }
}
