package io.shareddb.replication.scratch;

import io.shareddb.replication.engine.EngineAccess;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Which statements of an uploaded dump are executed. The barrier is the account that loads the dump, which reaches the
 * data alone. These rules keep a dump from naming a mightier definer, and pass over what a restore never changes.
 * Stateless.
 */
final class DumpRules {
    private static final String SYSTEM = "[`\"]?(?:mysql|sys|performance_schema|information_schema)(?:[`\"\\s]|$)";
    private static final Pattern VERSION_MARKS = Pattern.compile("/\\*M?!\\d*|\\*/");
    private static final Pattern USE = pattern("USE\\b\\s*(" + SYSTEM + ")?");
    private static final Pattern DATABASE =
            pattern("(?:CREATE|DROP|ALTER) (?:DATABASE|SCHEMA) (?:IF (?:NOT )?EXISTS )?(" + SYSTEM + ")?");
    private static final Pattern SERVER = pattern("(?:CREATE|ALTER|DROP|RENAME) (?:OR REPLACE )?(?:USER|ROLE|SERVER)\\b"
            + "|(?:GRANT|REVOKE|FLUSH|INSTALL|UNINSTALL|CHANGE|RESET|PURGE|STOP|START SLAVE|START REPLICA)\\b"
            + "|SET (?:@@)?(?:GLOBAL|PERSIST|PASSWORD|ROLE|DEFAULT ROLE|(?:SESSION[. ])?SQL_LOG_BIN)\\b");
    private static final Pattern ROWS = pattern("(?:INSERT|REPLACE)\\s");

    /** None of these runs dynamic SQL. Every engine executes a comment with so old a version. */
    private static final Pattern STATIC =
            pattern("(?:/\\*!50[01]\\d\\d )?(?:CREATE|ALTER|DROP|UPDATE|DELETE|TRUNCATE|RENAME|USE|LOCK|DO|SELECT)\\b"
                    + "|/\\*!40000 (?:ALTER|DROP)\\b");

    private static final Pattern DYNAMIC = pattern("(?:EXECUTE|CALL|(?<![a-z_])END)(?!\\w)");

    private DumpRules() {}

    private static Pattern pattern(String regex) {
        return Pattern.compile(regex, Pattern.CASE_INSENSITIVE);
    }

    /** Whether it does nothing but add rows, so that the rest of it needs no look. */
    static boolean addsRows(String head) {
        return ROWS.matcher(head).lookingAt();
    }

    /** Whether the default database is one of the system after this statement. */
    static boolean inSystem(String head, boolean before) {
        Matcher use = USE.matcher(plain(head));
        return use.lookingAt() ? use.group(1) != null : before;
    }

    /** Whether it is about accounts, settings or system tables. */
    static boolean passesOver(String head, boolean inSystem) {
        String plain = plain(head);
        Matcher database = DATABASE.matcher(plain);
        if (database.lookingAt()) {
            return database.group(1) != null;
        }
        return SERVER.matcher(plain).lookingAt() || (inSystem && !plain.regionMatches(true, 0, "SET ", 0, 4));
    }

    /** Why a whole statement must not be executed. */
    static Optional<String> refusal(String sql) {
        if (sql.replace("\\", "").toLowerCase(Locale.ROOT).contains(EngineAccess.OPERATOR)) {
            return Optional.of("a dump may not name the account " + EngineAccess.OPERATOR);
        }
        return !STATIC.matcher(sql).lookingAt() && DYNAMIC.matcher(sql).find()
                ? Optional.of("a dump may not use CALL, EXECUTE or blocks")
                : Optional.empty();
    }

    private static String plain(String head) {
        return VERSION_MARKS
                .matcher(head)
                .replaceAll(" ")
                .replaceAll("\\s+", " ")
                .strip();
    }
}
