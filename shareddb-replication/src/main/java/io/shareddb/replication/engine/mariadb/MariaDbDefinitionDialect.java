package io.shareddb.replication.engine.mariadb;

import io.shareddb.replication.engine.DefinitionDialect;
import io.shareddb.replication.engine.StatementPolicy.Refusal;
import io.shareddb.replication.engine.parser.AlterTable;
import io.shareddb.replication.engine.parser.DefinitionText;
import io.shareddb.replication.engine.parser.DefinitionText.Definition;
import io.shareddb.replication.engine.parser.DefinitionText.Prepared;
import io.shareddb.replication.engine.parser.RoleGrants;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An {@code ALTER TABLE} that leaves something open becomes an {@link ExactAlter}.
 *
 * <p>MariaDB's binlog carries only some settings of the session, and its appliers ignore {@code SET STATEMENT}. So
 * definitions are executed under the settings that appliers have, and values that the session's settings would change
 * are sent as changes of rows.
 *
 * <p>{@code RENAME TABLE} reaches the binlog also for temporary tables, {@code ALTER TABLE … RENAME} does not.
 */
final class MariaDbDefinitionDialect implements DefinitionDialect {
    /** Session variables that shape definitions or computed values and that a query event does not carry. */
    static final List<String> NEUTRALISED = List.of(
            "block_encryption_mode",
            "default_regex_flags",
            "default_week_format",
            "div_precision_increment",
            "innodb_compression_default",
            "innodb_default_encryption_key_id",
            "innodb_ft_enable_stopword",
            "old_passwords");

    /** Decides what {@code utf8} means while a statement is parsed; the text says it in full instead. */
    static final String OLD_MODE = "old_mode";

    private static final Refusal HIDDEN = new Refusal(
            "this ALTER TABLE in a routine, event, block or variable",
            "other nodes would compute other values for existing rows; send it as a statement of its own");

    private static final char UTF8_IS_UTF8MB4 = '4';
    private static final char ORDERED = 'k';
    private static final int FLAGS = 2;

    /**
     * The meaning of {@code utf8}, whether a key orders the rows, then what {@code SET STATEMENT} has to set so that
     * the session computes as appliers do.
     */
    private static final String QUESTION =
            "SELECT CONCAT(IF(FIND_IN_SET('UTF8_IS_UTF8MB3',@@old_mode),'3','4'),%s,CONCAT_WS(', ',%s,(SELECT"
                    + " GROUP_CONCAT(LOWER(variable_name),'=DEFAULT' SEPARATOR ', ')"
                    + " FROM information_schema.system_variables"
                    + " WHERE session_value<>global_value AND variable_name IN ('"
                    + String.join("','", NEUTRALISED).toUpperCase(Locale.ROOT)
                    + "'))))";

    /**
     * Since 11.2 others may write while {@code ALTER TABLE} copies a table. Of a partitioned one, the copy keeps what
     * they roll back (seen with 11.4.5), which no other engine has. This makes them wait, as before 11.2.
     */
    private static final String LOCKING_COPY = "old_mode=CONCAT(@@old_mode,',LOCK_ALTER_TABLE_COPY')";

    @Override
    public boolean concerns(CharSequence sql) {
        return DefinitionText.mayDefine(sql) || RoleGrants.mayBeIn(sql);
    }

    @Override
    public String question(String sql, boolean backslashEscapes) {
        Optional<String> expression = DefinitionText.prepared(sql, backslashEscapes)
                .map(Prepared::expression)
                .filter(name -> !name.isEmpty());
        if (expression.isPresent()) {
            return "SELECT CONCAT((" + QUESTION.formatted("'-'", "NULL") + "),CHAR(10),COALESCE(" + expression.get()
                    + ",''))";
        }
        List<Definition> definitions = DefinitionText.of(sql, backslashEscapes, false);
        Optional<AlterTable> numbering =
                definitions.size() == 1 ? definitions.get(0).alter().filter(AlterTable::numbersRows) : Optional.empty();
        return QUESTION.formatted(
                numbering
                        .map(alter -> "IF((" + ExactAlter.key(ExactAlter.place(alter, backslashEscapes))
                                + ") IS NULL,'-','k')")
                        .orElse("'-'"),
                lockingCopy(definitions, backslashEscapes));
    }

    /** An expression that yields {@link #LOCKING_COPY} where that is needed, else NULL. */
    private static String lockingCopy(List<Definition> definitions, boolean backslashEscapes) {
        String partitioned = definitions.stream()
                .flatMap(definition -> definition.alter().stream())
                .map(alter -> "EXISTS (SELECT 1 FROM information_schema.partitions WHERE "
                        + ExactAlter.place(alter, backslashEscapes) + " AND partition_name IS NOT NULL)")
                .distinct()
                .collect(Collectors.joining(" OR "));
        return partitioned.isEmpty()
                ? "NULL"
                : "IF(VERSION() NOT REGEXP '^(10|11[.][01])[.]' AND (" + partitioned + "),"
                        + ExactAlter.literal(LOCKING_COPY, backslashEscapes) + ",NULL)";
    }

    @Override
    public Rewriting rewrite(String text, boolean backslashEscapes, String answer, Predicate<String> isTemporary) {
        if (text.startsWith(ExactAlter.BEGINNING)) {
            return Rewriting.to(text); // a prepared statement that a former leader has rewritten
        }
        Optional<Prepared> prepared = DefinitionText.prepared(text, backslashEscapes);
        if (prepared.isPresent()) {
            return rewrite(prepared.get(), text, backslashEscapes, answer, isTemporary);
        }
        if (DefinitionText.hidesOpenAlter(text, backslashEscapes)) {
            return new Rewriting(text, false, Optional.of(HIDDEN));
        }
        boolean utf8Mb4 = !answer.isEmpty() && answer.charAt(0) == UTF8_IS_UTF8MB4;
        String session = answer.isEmpty() ? "" : answer.substring(FLAGS);
        String named = RoleGrants.withNames(text, backslashEscapes, part -> ExactAlter.literal(part, backslashEscapes));
        String sql = DynamicSqlGuard.addTo(
                utf8Mb4 ? DefinitionText.withUtf8Mb4(named, backslashEscapes) : named, backslashEscapes);
        boolean ordered = !answer.isEmpty() && answer.charAt(1) == ORDERED;
        StringBuilder out = new StringBuilder(sql.length() + session.length() + 32);
        int from = 0;
        boolean locks = false;
        boolean shapesValues = NEUTRALISED.stream().anyMatch(session::contains);
        for (Definition definition : DefinitionText.of(sql, backslashEscapes, shapesValues)) {
            out.append(sql, from, definition.begin());
            from = definition.end();
            String own = sql.substring(definition.begin(), from);
            String neutral = neutral(definition, session);
            if (definition.alter().filter(alter -> alter.leavesOpen(ordered)).isPresent()) {
                String id = Long.toString(ThreadLocalRandom.current().nextLong(Long.MAX_VALUE), Character.MAX_RADIX);
                locks = true;
                out.append(new ExactAlter(definition.alter().get(), sql, definition, backslashEscapes, neutral, id)
                        .text());
            } else if (!definition.renames().isEmpty()) {
                out.append(renaming(definition, own, isTemporary));
            } else if (neutral.isEmpty()) {
                out.append(own);
            } else {
                String settings = definition.settings().isEmpty() ? "" : definition.settings() + ", ";
                out.append("SET STATEMENT ").append(settings).append(neutral).append(" FOR ");
                out.append(sql, definition.head(), from);
            }
        }
        return new Rewriting(out.append(sql, from, sql.length()).toString(), locks, Optional.empty());
    }

    /** The text to be prepared comes from the statement or, behind a line feed, from the answer. */
    private Rewriting rewrite(
            Prepared prepared, String sql, boolean backslashEscapes, String answer, Predicate<String> isTemporary) {
        int line = answer.indexOf('\n');
        String text = prepared.expression().isEmpty() ? prepared.text() : answer.substring(line + 1);
        String flags = line < 0 ? answer : answer.substring(0, line);
        Rewriting inner = rewrite(text, backslashEscapes, flags, isTemporary);
        boolean changed = !inner.sql().equals(text);
        if (changed && !prepared.expression().isEmpty() && text.chars().anyMatch(c -> c > 0x7f)) {
            return new Rewriting(sql, false, Optional.of(HIDDEN)); // its bytes are not known here
        }
        String first = changed
                ? sql.substring(0, prepared.begin()) + ExactAlter.literal(inner.sql(), backslashEscapes)
                : sql.substring(0, prepared.end());
        Rewriting rest = rewrite(sql.substring(prepared.end()), backslashEscapes, flags, isTemporary);
        return new Rewriting(
                first + rest.sql(),
                inner.takesLocks() || rest.takesLocks(),
                inner.refusal().or(rest::refusal));
    }

    /** Also undoes what the statement sets for itself. */
    private static String neutral(Definition definition, String session) {
        String own = definition.settings().toLowerCase(Locale.ROOT);
        return Stream.concat(
                        Stream.of(session).filter(settings -> !settings.isEmpty()),
                        NEUTRALISED.stream().filter(own::contains).map(name -> name + "=DEFAULT"))
                .collect(Collectors.joining(", "));
    }

    private static String renaming(Definition definition, String text, Predicate<String> isTemporary) {
        boolean temporary = definition.renames().stream().anyMatch(rename -> isTemporary.test(rename.key()));
        if (!temporary) {
            return text;
        }
        List<String> each = definition.renames().stream()
                .map(rename -> isTemporary.test(rename.key())
                        ? "ALTER TABLE " + rename.from() + " RENAME TO " + rename.to()
                        : "RENAME TABLE " + rename.from() + " TO " + rename.to())
                .toList();
        return each.size() == 1 ? each.get(0) : "BEGIN NOT ATOMIC " + String.join("; ", each) + "; END";
    }
}
