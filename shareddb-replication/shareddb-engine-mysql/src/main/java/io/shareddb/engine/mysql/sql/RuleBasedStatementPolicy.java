package io.shareddb.engine.mysql.sql;

import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.flavor.StatementPolicy;
import io.shareddb.engine.mysql.sql.RefusalTable.Variable;
import io.shareddb.engine.mysql.sql.SqlTokens.Kind;
import java.util.HashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Applies a {@link RefusalTable}. Thread-safe. Text without any suspicious word is let through after one scan. The rest
 * is cut into tokens; a statement may begin at the start of the text, after a semicolon, and, for compound statements
 * and the bodies of routines, triggers and events, after the words that statements follow there. Everywhere else the
 * same words are names.
 */
public final class RuleBasedStatementPolicy implements StatementPolicy {
    private static final String OPERATOR = EngineAccess.OPERATOR.toUpperCase(Locale.ROOT);
    private static final int MAX_REREADS = 8;
    private static final int MAX_LOCALS = 4096;
    private static final int MAX_DYNAMIC_CHARS = 2 << 20;
    private static final int MAX_NESTING = 4; // of EXECUTE IMMEDIATE in itself
    /** In compound statements, triggers and events, a statement follows these. */
    private static final Set<String> BEFORE_STATEMENTS =
            Set.of("BEGIN", "ATOMIC", "THEN", "ELSE", "DO", "LOOP", "REPEAT", "ROW");

    /** What {@code CREATE} makes whose body follows its header without a word in between. */
    private static final Set<String> ROUTINES = Set.of("PROCEDURE", "FUNCTION");

    /** With one of these, or what is refused, begins the statement behind a header. */
    private static final Set<String> FIRST_WORDS = Set.of(
            "SET",
            "EXECUTE",
            "PREPARE",
            "SELECT",
            "WITH",
            "INSERT",
            "UPDATE",
            "DELETE",
            "REPLACE",
            "CALL",
            "CREATE",
            "ALTER",
            "DROP",
            "TRUNCATE",
            "RENAME",
            "GRANT",
            "REVOKE",
            "BEGIN",
            "IF",
            "CASE",
            "WHILE",
            "LOOP",
            "REPEAT",
            "RETURN",
            "SIGNAL",
            "LOAD",
            "DO");

    private static final Set<String> MODES = Set.of("IN", "OUT", "INOUT");

    /** A table's name without that of its database follows these, in statements that write. */
    private static final Set<String> BEFORE_TABLES = Set.of(
            "INTO",
            "UPDATE",
            "FROM",
            "TABLE",
            "JOIN",
            "INSERT",
            "REPLACE",
            "DELETE",
            "TRUNCATE",
            "IGNORE",
            "EXISTS",
            "TO");

    private static final Set<String> LISTS_TABLES = Set.of("DROP", "RENAME", "DELETE");

    private final RefusalTable table;
    private final HintScanner hints;
    private final DumpStatements dumps;

    public RuleBasedStatementPolicy(RefusalTable table) {
        this.table = table;
        this.hints = new HintScanner(table.hints());
        this.dumps = new DumpStatements(table.tables());
    }

    @Override
    public Optional<String> passOver(String sql, boolean backslashEscapes, String database) {
        return dumps.passOver(sql, backslashEscapes, database)
                .filter(rest -> refuse(rest, backslashEscapes).isEmpty());
    }

    @Override
    public Optional<Refusal> refuse(CharSequence sql, boolean backslashEscapes) {
        return hints.occursIn(sql) ? refuse(sql, backslashEscapes, 0) : Optional.empty();
    }

    private Optional<Refusal> refuse(CharSequence sql, boolean backslashEscapes, int nesting) {
        return new Reading(new SqlTokens(sql, backslashEscapes), backslashEscapes, nesting).refusal();
    }

    /** One pass over one text. */
    private final class Reading {
        private final SqlTokens tokens;
        private final boolean backslashEscapes;
        private final int nesting;
        private final Set<String> locals = new HashSet<>(0); // parameters and declared variables, upper case
        private String first = ""; // word of the present statement, upper case
        private String previous = ""; // token of the present statement, upper case
        private String beforePrevious = "";
        private boolean atStart = true;
        private boolean header; // of a routine or a handler, whose statement follows
        private boolean parameter; // a name or mode of one comes next
        private int depth; // of parentheses in the header of a routine
        private boolean operatorNamed;
        private long rereadChars;

        Reading(SqlTokens tokens, boolean backslashEscapes, int nesting) {
            this.tokens = tokens;
            this.backslashEscapes = backslashEscapes;
            this.nesting = nesting;
        }

        Optional<Refusal> refusal() {
            while (tokens.advance() != Kind.END) {
                Optional<Refusal> found = atToken();
                if (found.isPresent()) {
                    return found;
                }
                if (rereadChars > MAX_REREADS * (tokens.textLength() + 1000L)) {
                    return Optional.of(new Refusal(
                            "this text", "it is too ambiguous to be checked; send its statements one by one"));
                }
            }
            return Optional.empty();
        }

        /** Ends a look ahead. Valid SQL needs few, and the limit keeps any other text from taking quadratic time. */
        private void returnTo(int mark) {
            rereadChars += tokens.mark() - mark;
            tokens.returnTo(mark);
        }

        private Optional<Refusal> atToken() {
            if (tokens.isSymbol(';')) {
                atStart = true;
                header = false;
                depth = 0;
                return Optional.empty();
            }
            Optional<Refusal> touched = touched();
            if (touched.isPresent()) {
                return touched;
            }
            String text = tokens.kind() == Kind.STRING ? "" : tokens.upperName();
            Optional<Refusal> refused = tokens.kind() == Kind.WORD && depth == 0 ? atWord(text) : Optional.empty();
            if (refused.isEmpty() && header) {
                inHeader(text);
            }
            if (tokens.kind() != Kind.WORD) {
                atStart &= tokens.isSymbol('(');
            }
            beforePrevious = previous;
            previous = text;
            return refused;
        }

        private Optional<Refusal> atWord(String word) {
            boolean begins = atStart || (header && beginsBody(word));
            if (atStart) {
                first = word;
                header = false;
            }
            atStart = BEFORE_STATEMENTS.contains(word);
            if (!begins) {
                header |= first.equals("DECLARE") && word.equals("HANDLER");
                return Optional.empty();
            }
            header = false;
            return switch (word) {
                case "SET" -> set();
                case "EXECUTE", "PREPARE" -> prepared();
                case "DECLARE", "FOR" -> declared();
                case "FOLLOWS", "PRECEDES" -> { // another trigger
                    header = true;
                    yield Optional.empty();
                }
                default -> {
                    header = word.equals("CREATE") && ROUTINES.contains(created());
                    yield statement(word);
                }
            };
        }

        /**
         * The header of a routine or handler has no such word, but for {@code RETURNS SET (…)} and
         * {@code CHARACTER SET}.
         */
        private boolean beginsBody(String word) {
            if (word.equals("SET")) {
                return !previous.equals("RETURNS") && !previous.equals("CHARACTER") && !previous.equals("CHAR");
            }
            boolean refused = table.statements().stream()
                    .anyMatch(statement -> statement.first().equals(word));
            return (refused || FIRST_WORDS.contains(word)) && !isNamed();
        }

        /**
         * The present word is the name of the routine, or that of {@code OR REPLACE} or {@code IF NOT EXISTS} before
         * it.
         */
        private boolean isNamed() {
            return ROUTINES.contains(previous)
                    || previous.equals("OR")
                    || previous.equals("EXISTS")
                    || previous.equals(".");
        }

        /** Parameters are variables of the body. */
        private void inHeader(String text) {
            if (tokens.isSymbol('(')) {
                parameter = depth++ == 0 && !first.equals("DECLARE");
            } else if (tokens.isSymbol(')')) {
                depth = Math.max(0, depth - 1);
                parameter = false;
            } else if (tokens.isSymbol(',')) {
                parameter = depth == 1;
            } else if (parameter && !(tokens.kind() == Kind.WORD && MODES.contains(text))) {
                addLocal(text);
                parameter = false;
            }
        }

        /** A variable beyond the limit counts as a system variable, which can only refuse too much. */
        private void addLocal(String name) {
            if (locals.size() < MAX_LOCALS) {
                locals.add(name);
            }
        }

        /** {@code DECLARE a, b INT}, and {@code FOR a IN …} of MariaDB. */
        private Optional<Refusal> declared() {
            int mark = tokens.mark();
            do {
                tokens.advance();
                addLocal(tokens.upperName());
                tokens.advance();
            } while (tokens.isSymbol(','));
            returnTo(mark);
            return Optional.empty();
        }

        /** The word behind {@code CREATE}, {@code OR REPLACE}, {@code AGGREGATE} and the definer. */
        private String created() {
            int mark = tokens.mark();
            tokens.advance();
            while (tokens.is("OR") || tokens.is("REPLACE") || tokens.is("AGGREGATE") || tokens.is("DEFINER")) {
                if (tokens.is("DEFINER")) {
                    tokens.advance(); // =
                    tokens.advance(); // the user, whose host follows
                }
                tokens.advance();
                while (tokens.kind() == Kind.USER_VARIABLE || tokens.isSymbol('(') || tokens.isSymbol(')')) {
                    tokens.advance();
                }
            }
            String word = tokens.kind() == Kind.WORD ? tokens.upperName() : "";
            returnTo(mark);
            return word;
        }

        /** Names that no statement of some kinds may contain. */
        private Optional<Refusal> touched() {
            if (RefusalTable.ON_ACCOUNTS.contains(first) && tokens.matches(OPERATOR)) {
                return Optional.of(onOperator());
            }
            for (String name : table.tables()) {
                if (RefusalTable.WRITING.contains(first)
                        && tokens.kind() != Kind.STRING
                        && tokens.matches(name)
                        && isTable()) {
                    return Optional.of(
                            new Refusal(first + " … mysql." + name.toLowerCase(Locale.ROOT), table.tableReason()));
                }
            }
            return Optional.empty();
        }

        /** The present name is that of a table, perhaps of the engine's own, and not of a column. */
        private boolean isTable() {
            if (previous.equals(".")) {
                return beforePrevious.equals("MYSQL");
            }
            return BEFORE_TABLES.contains(previous) || (previous.equals(",") && LISTS_TABLES.contains(first));
        }

        private Refusal onOperator() {
            return new Refusal(first + " … " + EngineAccess.OPERATOR, RefusalTable.ACCOUNT_REASON);
        }

        private Optional<Refusal> statement(String word) {
            if (word.equals("DROP") && DumpStatements.isSystemDatabase(tokens)) {
                return Optional.of(new Refusal("DROP DATABASE mysql", RefusalTable.SYSTEM_DATABASE_REASON));
            }
            if (word.equals("FLUSH") && DumpStatements.isFlushOfPrivileges(tokens)) {
                return Optional.of(new Refusal("FLUSH LOCAL PRIVILEGES", RefusalTable.LOCAL_FLUSH_REASON));
            }
            for (RefusalTable.Statement refused : table.statements()) {
                if (refused.first().equals(word)) {
                    int mark = tokens.mark();
                    tokens.advance();
                    if (tokens.is("OR")) { // CREATE OR REPLACE
                        tokens.advance();
                        tokens.advance();
                    }
                    String second = second();
                    if (second.equals(RefusalTable.PERSIST) && resetsOwn()) {
                        second = "";
                    }
                    returnTo(mark);
                    if (refused.goesOnWith(second)) {
                        String shown = !refused.second().contains(second) || second.equals(RefusalTable.TEXT)
                                ? word
                                : (word + " " + second).strip();
                        return Optional.of(new Refusal(shown, refused.reason()));
                    }
                }
            }
            return Optional.empty();
        }

        /** {@code RESET PERSIST [IF EXISTS] name} of a variable that clients may set. */
        private boolean resetsOwn() {
            tokens.advance();
            if (tokens.is("IF")) {
                tokens.advance();
                tokens.advance();
            }
            boolean named = tokens.kind() == Kind.WORD || tokens.kind() == Kind.NAME;
            return named && table.variable(tokens.upperName()).isEmpty();
        }

        private String second() {
            return switch (tokens.kind()) {
                case WORD -> tokens.upperName();
                case STRING, USER_VARIABLE -> RefusalTable.TEXT;
                case END -> RefusalTable.NOTHING;
                default -> tokens.isSymbol(';') ? RefusalTable.NOTHING : "?";
            };
        }

        /**
         * {@code PREPARE name FROM 'text'} and {@code EXECUTE IMMEDIATE 'text'}; text in variables is not known here.
         */
        private Optional<Refusal> prepared() {
            int mark = tokens.mark();
            StringBuilder text = new StringBuilder();
            for (int i = 0; i < 3 && tokens.advance() != Kind.STRING && tokens.kind() != Kind.END; i++) {
                if (tokens.isSymbol(';')) {
                    break;
                }
            }
            while (tokens.kind() == Kind.STRING) { // neighbours are one text
                if (text.length() + tokens.length() > MAX_DYNAMIC_CHARS) {
                    return Optional.of(new Refusal(
                            "PREPARE or EXECUTE IMMEDIATE of more than 2 MB",
                            "the text is too long to be checked; send it as a separate statement"));
                }
                text.append(tokens.text());
                tokens.advance();
            }
            returnTo(mark);
            return text.length() == 0 || nesting >= MAX_NESTING
                    ? Optional.empty()
                    : refuse(text.toString(), backslashEscapes, nesting + 1);
        }

        /**
         * {@code SET [STATEMENT] target = value, … [FOR statement]}. Stops at the first thing that is no assignment,
         * for example in {@code SET PASSWORD} or {@code CHARACTER SET utf8}.
         */
        private Optional<Refusal> set() {
            int mark = tokens.mark();
            boolean forStatement = tokens.advance() == Kind.WORD && tokens.is("STATEMENT");
            if (!forStatement) {
                returnTo(mark);
            }
            do {
                mark = tokens.mark();
                String variable = target();
                if (operatorNamed) { // SET PASSWORD FOR
                    return Optional.of(onOperator());
                }
                if (variable.isEmpty() && tokens.isSymbol(',')) {
                    continue; // SET NAMES and SET CHARACTER SET have no equals sign
                }
                if (variable.isEmpty()) {
                    returnTo(mark);
                    return Optional.empty();
                }
                Optional<Refusal> refused = table.variable(variable).flatMap(this::refusedValue);
                if (refused.isPresent()) {
                    return refused;
                }
                skipValue(forStatement);
            } while (tokens.isSymbol(','));
            atStart = tokens.isSymbol(';') || (forStatement && tokens.is("FOR"));
            return Optional.empty();
        }

        /** Reads up to and with {@code =}. @return the last part of the variable's name in upper case, or nothing */
        private String target() {
            String name = "";
            int parts = 0;
            boolean system = false;
            boolean other = false; // a user variable, or a column of NEW
            for (tokens.advance(); !tokens.isSymbol('='); tokens.advance()) {
                operatorNamed |= tokens.matches(OPERATOR);
                switch (tokens.kind()) {
                    case WORD, NAME, STRING -> {
                        name = tokens.upperName();
                        parts++;
                    }
                    case USER_VARIABLE -> other = true;
                    case SYSTEM_VARIABLE -> system = true;
                    default -> {
                        if (!tokens.isSymbol('.') && !tokens.isSymbol(':')) {
                            return "";
                        }
                        other |= tokens.isSymbol('.') && !system;
                    }
                }
            }
            boolean local = parts == 1 && !system && locals.contains(name);
            return other || local ? "@" : name;
        }

        private Optional<Refusal> refusedValue(Variable variable) {
            int mark = tokens.mark();
            tokens.advance();
            String value = tokens.kind() == Kind.WORD || tokens.kind() == Kind.STRING ? tokens.upperName() : "?";
            tokens.advance();
            boolean alone =
                    tokens.kind() == Kind.END || tokens.isSymbol(',') || tokens.isSymbol(';') || tokens.is("FOR");
            returnTo(mark);
            return alone && variable.allowed().contains(value)
                    ? Optional.empty()
                    : Optional.of(new Refusal("SET " + variable.name().toLowerCase(Locale.ROOT), variable.reason()));
        }

        /** Up to the comma before the next assignment, or the end; brackets and strings are passed over. */
        private void skipValue(boolean forStatement) {
            int depth = 0;
            while (tokens.advance() != Kind.END) {
                if (tokens.isSymbol('(')) {
                    depth++;
                } else if (tokens.isSymbol(')')) {
                    depth--;
                } else if (depth == 0
                        && (tokens.isSymbol(',') || tokens.isSymbol(';') || (forStatement && tokens.is("FOR")))) {
                    return;
                }
            }
        }
    }
}
