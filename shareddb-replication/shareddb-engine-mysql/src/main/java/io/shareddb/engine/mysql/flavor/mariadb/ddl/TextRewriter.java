package io.shareddb.engine.mysql.flavor.mariadb.ddl;

import io.shareddb.engine.mysql.flavor.DefinitionDialect.Rewriting;
import io.shareddb.engine.mysql.flavor.StatementPolicy.Refusal;
import io.shareddb.engine.mysql.flavor.mariadb.ddl.SessionFacts.Fact;
import io.shareddb.engine.mysql.sql.DefinitionSetting;
import io.shareddb.engine.mysql.sql.DefinitionText;
import io.shareddb.engine.mysql.sql.DefinitionText.Definition;
import io.shareddb.engine.mysql.sql.DefinitionText.Placement;
import io.shareddb.engine.mysql.sql.DefinitionText.Rename;
import io.shareddb.engine.mysql.sql.DynamicSql;
import io.shareddb.engine.mysql.sql.Grants;
import io.shareddb.engine.mysql.sql.MemoryTables;
import io.shareddb.engine.mysql.sql.TextTooLargeException;
import io.shareddb.engine.mysql.sql.VersionComments;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Rewrites all DDL statements in one SQL text, including nested ones. The rewrite is idempotent, so dumps of routines
 * can be loaded again. An instance is used only once.
 *
 * <ul>
 *   <li>A non-deterministic {@code ALTER TABLE} becomes an {@link ExactAlter}.
 *   <li>MariaDB's binlog records only some session settings, and its appliers ignore {@code SET STATEMENT}. DDL is
 *       therefore executed with the settings that the appliers use.
 *   <li>{@code RENAME TABLE} is written to the binlog even for temporary tables, so they are renamed with {@code ALTER
 *       TABLE … RENAME}, which is not.
 *   <li>{@link MemoryTables} are changed to InnoDB.
 * </ul>
 */
final class TextRewriter {
    /**
     * The {@code old_mode} flag that blocks writers while {@code ALTER TABLE} copies a table, as was the default before
     * 11.2. Without it, the copy of a partitioned table keeps rows that concurrent writers roll back (seen with
     * 11.4.5), and no other engine has these rows.
     */
    private static final String LOCKING_COPY = "LOCK_ALTER_TABLE_COPY";

    /**
     * Removes the SQL modes that hide table options. The binlog records {@code CREATE TABLE … SELECT} in the form in
     * which {@code SHOW CREATE TABLE} shows it to the session.
     */
    private static final String SHOWS_OPTIONS =
            "sql_mode=REGEXP_REPLACE(@@sql_mode," + SessionFacts.HIDING_MODES + ",',')";

    private static final Pattern ON_PARTITIONS = Pattern.compile("(?i)^(?!.* PARTITION BY ).* PARTITION ");

    private static final int MAX_RENAMES = 10_000;
    private static final Pattern ONLINE = Pattern.compile("(?i)^ALTER (IGNORE )?ONLINE | LOCK (= )?NONE\\b");
    private static final Pattern NEVER_COPIES = Pattern.compile("(?i) ALGORITHM (= )?(INPLACE|NOCOPY|INSTANT)\\b");
    private static final Refusal ONLINE_COPY = new Refusal(
            "LOCK=NONE on a partitioned table",
            "a copying ALTER TABLE would keep rows that other sessions roll back; add"
                    + " ALGORITHM=INPLACE, or omit LOCK");
    private static final Pattern LOCAL_HISTORY =
            Pattern.compile("(?i) BIGINT [^,]{0,100}AS ROW START| BY SYSTEM_TIME LIMIT ");
    private static final Refusal VERSIONING = new Refusal(
            "system versioning by transaction ids or with partitions by LIMIT",
            "each engine would keep a different history; use TIMESTAMP(6) columns, and" + " partitions by INTERVAL");
    private static final Refusal ORACLE = new Refusal(
            "this ALTER TABLE under sql_mode=ORACLE",
            "other nodes would compute different values for existing rows; use another sql_mode");

    private final SessionFacts session;
    private final boolean backslashEscapes;
    private final Predicate<String> isTemporary;
    private final List<String> cleanup = new ArrayList<>();
    private Optional<Refusal> refusal = Optional.empty();

    TextRewriter(SessionFacts session, boolean backslashEscapes, Predicate<String> isTemporary) {
        this.session = session;
        this.backslashEscapes = backslashEscapes;
        this.isTemporary = isTemporary;
    }

    /**
     * Rewrites the DDL statements in {@code sql}.
     *
     * @param prepared the text that the first statement prepares from variables, if it is known
     */
    Rewriting rewrite(String sql, Optional<String> prepared) {
        String result = text(sql, prepared, Placement.FIRST);
        return new Rewriting(result, cleanup, refusal);
    }

    /**
     * Rewrites a top-level or embedded text.
     *
     * @param outer the placement of the text itself
     */
    private String text(String sql, Optional<String> prepared, Placement outer) {
        if (sql.startsWith(ExactAlter.BEGINNING)) {
            return sql;
        }
        String read = VersionComments.asMariaDbReads(sql, backslashEscapes);
        String rewritten = statements(read, prepared, outer);
        return rewritten.equals(read) ? sql : rewritten;
    }

    private String statements(String sql, Optional<String> prepared, Placement outer) {
        String durable = MemoryTables.withInnoDb(dynamicSql(sql, prepared), backslashEscapes);
        String named = Grants.rewrite(durable, backslashEscapes, this::literal);
        String text = session.differs(DefinitionSetting.OLD_MODE) && !mentions(sql, DefinitionSetting.OLD_MODE)
                ? DefinitionText.withUtf8As(utf8(), named, backslashEscapes)
                : named;
        boolean differs =
                outer != Placement.FIRST || session.settings().stream().anyMatch(session::differs);
        Set<DefinitionSetting> mentioned = session.settings().stream()
                .filter(setting -> mentions(text, setting))
                .collect(Collectors.toSet());
        StringBuilder out = new StringBuilder(text.length());
        int copied = 0;
        for (Definition definition : DefinitionText.of(text, backslashEscapes, differs, isTemporary)) {
            Placement placement = Collections.max(List.of(outer, definition.placement()));
            out.append(text, copied, definition.begin()).append(definition(text, definition, placement, mentioned));
            copied = definition.end();
            TextTooLargeException.check(out);
        }
        return out.append(text, copied, text.length()).toString();
    }

    private String dynamicSql(String sql, Optional<String> prepared) {
        int first = DefinitionText.prepared(sql, backslashEscapes)
                .map(DefinitionText.Prepared::begin)
                .orElse(-1);
        StringBuilder out = new StringBuilder(sql.length());
        int copied = 0;
        for (DynamicSql.Source source : DynamicSql.unknownSources(sql, backslashEscapes)) {
            String expression = sql.substring(source.begin(), source.end());
            Optional<String> known = source.begin() == first ? source.literal().or(() -> prepared) : source.literal();
            out.append(sql, copied, source.begin());
            if (known.isPresent()) {
                String inner = text(
                        known.get(), Optional.empty(), source.begin() == first ? Placement.LATER : Placement.NESTED);
                out.append(inner.equals(known.get()) ? expression : literal(inner));
            } else {
                out.append(DynamicSqlGuard.around(expression, session.settings(), backslashEscapes));
            }
            copied = source.end();
            TextTooLargeException.check(out);
        }
        return out.append(sql, copied, sql.length()).toString();
    }

    /**
     * Rewrites one DDL statement.
     *
     * @param mentioned the settings that the text itself may change
     */
    private String definition(
            String text, Definition definition, Placement placement, Set<DefinitionSetting> mentioned) {
        if (!definition.renames().isEmpty()) {
            TextTooLargeException.check(definition.renames().size(), MAX_RENAMES, "tables");
            return renaming(definition.renames(), text.substring(definition.begin(), definition.end()), placement);
        }
        if (LOCAL_HISTORY.matcher(definition.code()).find()) {
            refusal = Optional.of(VERSIONING);
        }
        String own = text.substring(definition.head(), definition.end());
        List<String> neutral = neutral(definition, placement, mentioned);
        String settings = neutral.isEmpty()
                ? text.substring(definition.begin(), definition.head())
                : "SET STATEMENT " + (definition.settings().isEmpty() ? "" : definition.settings() + ", ")
                        + String.join(", ", neutral) + " FOR ";
        boolean ordered = placement == Placement.FIRST && session.holds(Fact.ORDERED);
        if (definition.alter().filter(alter -> alter.leavesOpen(ordered)).isPresent()) {
            return exact(
                    new ExactAlter(definition, settings, session.holds(Fact.COPIES), backslashEscapes),
                    own,
                    definition,
                    placement);
        }
        String spelled = DefinitionText.withUtf8As(utf8(), own, backslashEscapes);
        if (definition.settings().toLowerCase(Locale.ROOT).contains("sql_mode") && !definition.copiesQuery()) {
            return settings + "EXECUTE IMMEDIATE " + literal(spelled); // Appliers parse it in that mode.
        }
        if (spelled.equals(own) || (placement == Placement.FIRST && !session.differs(DefinitionSetting.OLD_MODE))) {
            return settings + own;
        }
        if (placement == Placement.FIRST || !mentioned.contains(DefinitionSetting.OLD_MODE)) {
            return settings + spelled;
        }
        return DefinitionText.onlyIf(
                "FIND_IN_SET('UTF8_IS_UTF8MB3',@@old_mode)",
                settings + DefinitionText.withUtf8As("utf8mb3", own, backslashEscapes),
                settings + DefinitionText.withUtf8As("utf8mb4", own, backslashEscapes));
    }

    private String exact(ExactAlter alter, String own, Definition definition, Placement placement) {
        if (session.holds(Fact.ORACLE)) {
            refusal = Optional.of(ORACLE);
        }
        if (placement != Placement.NESTED) {
            cleanup.add(alter.cleanup());
        }
        // Dynamic SQL does not see the variables of an enclosing routine.
        return definition.placement() == Placement.FIRST
                ? alter.text(own)
                : "EXECUTE IMMEDIATE " + literal(alter.text(own));
    }

    /**
     * Returns the additional {@code SET STATEMENT} assignments that make the session compute the same results as the
     * appliers.
     */
    private List<String> neutral(Definition definition, Placement placement, Set<DefinitionSetting> mentioned) {
        List<String> neutral = new ArrayList<>();
        boolean runsLater = placement == Placement.NESTED || placement != definition.placement(); // Stored or prepared.
        for (DefinitionSetting setting : session.settings()) {
            boolean mayDiffer = mentioned.contains(setting)
                    || (placement != Placement.NESTED && session.differs(setting))
                    || (runsLater && setting != DefinitionSetting.OLD_MODE && setting.shapes(definition.code()));
            if (mayDiffer && (!definition.copiesQuery() || setting.name().startsWith("INNODB"))) {
                neutral.add(setting.variable() + "=DEFAULT");
            }
        }
        if (definition.copiesQuery()
                && session.holds(Fact.HIDES_OPTIONS)
                && !definition.settings().toLowerCase(Locale.ROOT).contains("sql_mode")) {
            neutral.add(SHOWS_OPTIONS);
        }
        if (definition.alter().isPresent()
                && session.holds(Fact.PARTITIONED)
                && !ON_PARTITIONS.matcher(definition.code()).find()
                && session.holds(Fact.SINCE_11_2)) {
            neutral.add("old_mode='" + LOCKING_COPY + session.globalOldMode() + "'");
            if (ONLINE.matcher(definition.code()).find()
                    && !NEVER_COPIES.matcher(definition.code()).find()) {
                refusal = Optional.of(ONLINE_COPY);
            }
        }
        neutral.removeIf(definition.settings()::contains);
        return neutral;
    }

    private String renaming(List<Rename> renames, String text, Placement placement) {
        String oneByOne = renames.stream()
                .map(rename -> "ALTER TABLE " + rename.from() + " RENAME TO " + rename.to())
                .collect(Collectors.joining("; "));
        if (placement != Placement.FIRST && session.holds(Fact.SINCE_11_2)) {
            return DefinitionText.onlyIf("NOT " + TableFacts.anyTemporary(renames, backslashEscapes), text, oneByOne);
        }
        boolean temporary = session.holds(Fact.SINCE_11_2)
                ? session.holds(Fact.RENAMES_TEMPORARY)
                : renames.stream().anyMatch(Rename::temporary);
        if (!temporary) {
            return text;
        }
        return renames.size() == 1 ? oneByOne : "IF TRUE THEN " + oneByOne + "; END IF";
    }

    /** Returns the character set that {@code utf8} denotes in the session. */
    private String utf8() {
        return session.holds(Fact.UTF8_IS_UTF8MB4) ? "utf8mb4" : "utf8mb3";
    }

    /** Returns whether {@code sql} may assign the setting. Assignments that this class generates are ignored. */
    private static boolean mentions(String sql, DefinitionSetting setting) {
        return Pattern.compile("(?i)" + setting.variable() + "`?\\s*:?=(?!DEFAULT|'" + LOCKING_COPY + ")")
                .matcher(sql)
                .find();
    }

    private String literal(String text) {
        return SqlBlock.literal(text, backslashEscapes);
    }

    /**
     * Makes the engine check dynamic SQL that the proxy cannot see, because it is built in routines, events and blocks.
     * A statement that would have a different result on each node is replaced by an error. The check is plain SQL, so a
     * dump of such a routine works on any MariaDB server. Stateless.
     */
    private static final class DynamicSqlGuard {
        private static final String ADVICE = "from dynamic SQL; send it as a separate statement";
        private static final String REFUSAL =
                "SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO=1290, MESSAGE_TEXT='Shared DB cannot replicate this " + ADVICE
                        + "'";

        /** Matches role grants and revocations that name the current user or role. See {@code Grants}. */
        private static final String OWN_ROLE = "^\\s*(GRANT|REVOKE)\\b(?!.*\\bON\\b).*\\bCURRENT_(USER|ROLE)\\b";

        private static final String DEFINITION = "^\\s*(ALTER|CREATE)\\b(?!.*\\b(TEMPORARY|SELECT)\\b).*";

        private DynamicSqlGuard() {}

        /** Wraps {@code expression}, which evaluates to a statement, in the check, unless it is already wrapped. */
        static String around(String expression, List<DefinitionSetting> settings, boolean backslashEscapes) {
            if (expression.contains(ADVICE)) {
                return expression;
            }
            UnaryOperator<String> literal = text -> SqlBlock.literal(text, backslashEscapes);
            List<String> refused = new ArrayList<>(List.of(literal.apply(DynamicSql.OPEN_ALTER + "|" + OWN_ROLE)));
            for (DefinitionSetting setting : settings) {
                setting.use()
                        .ifPresent(use -> refused.add(
                                "IF(" + setting.isGlobal() + ",NULL," + literal.apply(DEFINITION + use) + ")"));
            }
            String bytes = "CAST(" + expression + " AS BINARY)";
            // The first condition skips the expensive second one for long statements of other kinds.
            return "IF(" + bytes + " REGEXP " + literal.apply("(?i)(ALTER|CREATE|GRANT|REVOKE)\\s")
                    + " AND REGEXP_REPLACE(" + bytes + ", " + literal.apply(DynamicSql.QUOTED)
                    + ", ' x ') REGEXP CONCAT_WS('|'," + String.join(",", refused)
                    + "), " + literal.apply(REFUSAL) + ", " + expression + ")";
        }
    }
}
