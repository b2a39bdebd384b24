package io.shareddb.engine.mysql.sql;

import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.flavor.StatementPolicy;
import io.shareddb.engine.mysql.sql.RefusalTable.Variable;
import io.shareddb.engine.mysql.sql.SqlTokens.Kind;
import java.util.HashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A statement policy that enforces a {@link RefusalTable}. Thread-safe.
 *
 * <p>A text without any suspicious word is accepted after one scan. Any other text is tokenized, and the rules apply
 * wherever a statement can begin: at the start of the text, after a semicolon, and after the keywords that introduce a
 * statement in compound statements, routines, triggers and events. In all other positions, the same words are treated
 * as names.
 */
public final class RuleBasedStatementPolicy implements StatementPolicy {
    private static final Pattern IMPORT = Pattern.compile(Pattern.quote(IMPORTED_ROWS) + "[A-Za-z0-9+/=\\n]*+'");
    private static final int MAX_REREADS = 8; // Limits lookahead to this multiple of the text's length.
    private static final int MAX_LOCALS = 4096;
    private static final int MAX_DYNAMIC_CHARS = 2 << 20;
    private static final int MAX_NESTING = 4; // Limits EXECUTE IMMEDIATE within EXECUTE IMMEDIATE.
    /** The keywords that introduce a statement in compound statements, triggers and events. */
    private static final Set<String> BEFORE_STATEMENTS =
            Set.of("BEGIN", "ATOMIC", "THEN", "ELSE", "DO", "LOOP", "REPEAT", "ROW");

    /** The object types whose body follows the {@code CREATE} header without an introducing keyword. */
    private static final Set<String> ROUTINES = Set.of("PROCEDURE", "FUNCTION");

    /** The words that can begin the statement after a header, in addition to the first words of refused statements. */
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

    private static final Set<String> PARAMETER_MODES = Set.of("IN", "OUT", "INOUT");

    /** The keywords that precede an unqualified table name in statements that write. */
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

    private static final Set<String> TABLE_LIST_VERBS = Set.of("DROP", "RENAME", "DELETE");

    private final RefusalTable table;
    private final HintScanner hints;
    private final DumpStatements dumpStatements;

    public RuleBasedStatementPolicy(RefusalTable table) {
        this.table = table;
        this.hints = new HintScanner(table.hints());
        this.dumpStatements = new DumpStatements(table.tables());
    }

    @Override
    public Optional<String> skipReservedStatements(String sql, boolean backslashEscapes, String database) {
        return dumpStatements
                .replaceSkipped(sql, backslashEscapes, database)
                .filter(rewritten -> findRefusal(rewritten, backslashEscapes).isEmpty());
    }

    @Override
    public Optional<Refusal> findRefusal(CharSequence sql, boolean backslashEscapes) {
        return hints.occursIn(sql) && !IMPORT.matcher(sql).matches()
                ? inspect(sql, backslashEscapes, 0)
                : Optional.empty();
    }

    private Optional<Refusal> inspect(CharSequence sql, boolean backslashEscapes, int nesting) {
        return new TextInspection(new SqlTokens(sql, backslashEscapes), backslashEscapes, nesting).run();
    }

    /** A single pass over one text. */
    private final class TextInspection {
        private final SqlTokens tokens;
        private final boolean backslashEscapes;
        private final int nesting;
        private final Set<String> locals = new HashSet<>(0); // Parameters and declared variables, in upper case.
        private String firstWord = ""; // The first word of the current statement, in upper case.
        private String previous = ""; // The previous token of the current statement, in upper case.
        private String beforePrevious = "";
        private boolean atStart = true;
        private boolean inHeader; // True in the header of a routine or handler, before its statement.
        private boolean expectsParameter; // True if a parameter's name or mode comes next.
        private int depth; // The parenthesis depth in a routine header.
        private boolean operatorNamed;
        private long rereadChars;

        TextInspection(SqlTokens tokens, boolean backslashEscapes, int nesting) {
            this.tokens = tokens;
            this.backslashEscapes = backslashEscapes;
            this.nesting = nesting;
        }

        Optional<Refusal> run() {
            while (tokens.advance() != Kind.END) {
                Optional<Refusal> found = checkToken();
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

        /**
         * Rewinds after a lookahead and counts the characters to be read again. Valid SQL needs little lookahead, and
         * the limit on this count prevents quadratic time for any other text.
         */
        private void returnTo(int mark) {
            rereadChars += tokens.mark() - mark;
            tokens.returnTo(mark);
        }

        private Optional<Refusal> checkToken() {
            if (tokens.isSymbol(';')) {
                atStart = true;
                inHeader = false;
                depth = 0;
                return Optional.empty();
            }
            Optional<Refusal> protectedName = checkProtectedNames();
            if (protectedName.isPresent()) {
                return protectedName;
            }
            String text = tokens.kind() == Kind.STRING ? "" : tokens.upperName();
            Optional<Refusal> refused = tokens.kind() == Kind.WORD && depth == 0 ? checkWord(text) : Optional.empty();
            if (refused.isEmpty() && inHeader) {
                readHeaderToken(text);
            }
            if (tokens.kind() != Kind.WORD) {
                atStart &= tokens.isSymbol('(');
            }
            beforePrevious = previous;
            previous = text;
            return refused;
        }

        private Optional<Refusal> checkWord(String word) {
            boolean beginsStatement = atStart || (inHeader && beginsBody(word));
            if (atStart) {
                firstWord = word;
                inHeader = false;
            }
            atStart = BEFORE_STATEMENTS.contains(word);
            if (!beginsStatement) {
                inHeader |= firstWord.equals("DECLARE") && word.equals("HANDLER");
                return Optional.empty();
            }
            inHeader = false;
            return switch (word) {
                case "SET" -> checkSet();
                case "EXECUTE", "PREPARE" -> checkDynamicSql();
                case "DECLARE", "FOR" -> readDeclaredVariables();
                case "FOLLOWS", "PRECEDES" -> { // The name of another trigger follows.
                    inHeader = true;
                    yield Optional.empty();
                }
                default -> {
                    inHeader = word.equals("CREATE") && ROUTINES.contains(peekCreatedType());
                    yield checkStatement(word);
                }
            };
        }

        /**
         * Returns whether {@code word} begins the body of a routine or handler. Such words cannot occur in the header,
         * except in {@code RETURNS SET (…)} and {@code CHARACTER SET}.
         */
        private boolean beginsBody(String word) {
            if (word.equals("SET")) {
                return !previous.equals("RETURNS") && !previous.equals("CHARACTER") && !previous.equals("CHAR");
            }
            boolean refused = table.statements().stream()
                    .anyMatch(statement -> statement.first().equals(word));
            return (refused || FIRST_WORDS.contains(word)) && !isRoutineName();
        }

        /**
         * Returns whether the current word is the routine's name, or part of the {@code OR REPLACE} or {@code IF NOT
         * EXISTS} before the name.
         */
        private boolean isRoutineName() {
            return ROUTINES.contains(previous)
                    || previous.equals("OR")
                    || previous.equals("EXISTS")
                    || previous.equals(".");
        }

        /** Processes a token of a routine header, and records each parameter as a local variable of the body. */
        private void readHeaderToken(String text) {
            if (tokens.isSymbol('(')) {
                expectsParameter = depth++ == 0 && !firstWord.equals("DECLARE");
            } else if (tokens.isSymbol(')')) {
                depth = Math.max(0, depth - 1);
                expectsParameter = false;
            } else if (tokens.isSymbol(',')) {
                expectsParameter = depth == 1;
            } else if (expectsParameter && !(tokens.kind() == Kind.WORD && PARAMETER_MODES.contains(text))) {
                addLocal(text);
                expectsParameter = false;
            }
        }

        /**
         * Records a local variable. Variables beyond the limit are treated as system variables, which can only cause
         * additional refusals.
         */
        private void addLocal(String name) {
            if (locals.size() < MAX_LOCALS) {
                locals.add(name);
            }
        }

        /** Records the variables of {@code DECLARE a, b INT} and of MariaDB's {@code FOR a IN …}. */
        private Optional<Refusal> readDeclaredVariables() {
            int mark = tokens.mark();
            do {
                tokens.advance();
                addLocal(tokens.upperName());
                tokens.advance();
            } while (tokens.isSymbol(','));
            returnTo(mark);
            return Optional.empty();
        }

        /** Returns the word after {@code CREATE}, skipping {@code OR REPLACE}, {@code AGGREGATE} and the definer. */
        private String peekCreatedType() {
            int mark = tokens.mark();
            tokens.advance();
            while (tokens.is("OR") || tokens.is("REPLACE") || tokens.is("AGGREGATE") || tokens.is("DEFINER")) {
                if (tokens.is("DEFINER")) {
                    tokens.advance(); // Move to the equals sign.
                    tokens.advance(); // Move to the user name; the host follows.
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

        /**
         * Refuses the statement if the current token names the operator's account or a protected table that the
         * statement would change.
         */
        private Optional<Refusal> checkProtectedNames() {
            boolean definer = previous.equals("=") && beforePrevious.equals("DEFINER"); // The engine checks this.
            if (!definer && RefusalTable.ACCOUNT_VERBS.contains(firstWord) && RefusalTable.namesNodeUser(tokens)) {
                return Optional.of(operatorAccountRefusal());
            }
            for (String name : table.tables()) {
                if (RefusalTable.WRITE_VERBS.contains(firstWord)
                        && tokens.kind() != Kind.STRING
                        && tokens.matches(name)
                        && isTable()) {
                    return Optional.of(new Refusal(
                            firstWord + " … mysql." + name.toLowerCase(Locale.ROOT), RefusalTable.TABLE_REASON));
                }
            }
            return Optional.empty();
        }

        /** Returns whether the current name refers to a table that could be a system table, rather than to a column. */
        private boolean isTable() {
            if (previous.equals(".")) {
                return beforePrevious.equals("MYSQL");
            }
            return BEFORE_TABLES.contains(previous) || (previous.equals(",") && TABLE_LIST_VERBS.contains(firstWord));
        }

        private Refusal operatorAccountRefusal() {
            return new Refusal(
                    firstWord + " … " + EngineAccess.OPERATOR + " or shareddb_api_*", RefusalTable.ACCOUNT_REASON);
        }

        private Optional<Refusal> checkStatement(String word) {
            if (word.equals("DROP") && DumpStatements.dropsSystemDatabase(tokens)) {
                return Optional.of(new Refusal("DROP DATABASE mysql", RefusalTable.SYSTEM_DATABASE_REASON));
            }
            if (word.equals("FLUSH") && DumpStatements.isLocalPrivilegeFlush(tokens)) {
                return Optional.of(new Refusal("FLUSH LOCAL PRIVILEGES", RefusalTable.LOCAL_FLUSH_REASON));
            }
            for (RefusalTable.Statement refused : table.statements()) {
                if (refused.first().equals(word)) {
                    int mark = tokens.mark();
                    tokens.advance();
                    if (tokens.is("OR")) { // Skip the OR REPLACE of CREATE OR REPLACE.
                        tokens.advance();
                        tokens.advance();
                    }
                    String second = secondWord();
                    if (second.equals(RefusalTable.PERSIST) && resetsAllowedVariable()) {
                        second = "";
                    }
                    returnTo(mark);
                    if (refused.matchesSecondWord(second)) {
                        String description =
                                !refused.second().contains(second) || second.equals(RefusalTable.STRING_OR_VARIABLE)
                                        ? word
                                        : (word + " " + second).strip();
                        return Optional.of(new Refusal(description, refused.reason()));
                    }
                }
            }
            return Optional.empty();
        }

        /**
         * Returns whether the statement is {@code RESET PERSIST [IF EXISTS] name} for a variable that clients may set.
         */
        private boolean resetsAllowedVariable() {
            tokens.advance();
            if (tokens.is("IF")) {
                tokens.advance();
                tokens.advance();
            }
            boolean named = tokens.kind() == Kind.WORD || tokens.kind() == Kind.NAME;
            return named && table.globalVariable(tokens.upperName()).isEmpty();
        }

        private String secondWord() {
            return switch (tokens.kind()) {
                case WORD -> tokens.upperName();
                case STRING, USER_VARIABLE -> RefusalTable.STRING_OR_VARIABLE;
                case END -> RefusalTable.END_OF_STATEMENT;
                default -> tokens.isSymbol(';') ? RefusalTable.END_OF_STATEMENT : "?";
            };
        }

        /**
         * Checks the text of {@code PREPARE name FROM 'text'} and {@code EXECUTE IMMEDIATE 'text'}. A text in a
         * variable cannot be checked here.
         */
        private Optional<Refusal> checkDynamicSql() {
            int mark = tokens.mark();
            StringBuilder text = new StringBuilder();
            for (int i = 0; i < 3 && tokens.advance() != Kind.STRING && tokens.kind() != Kind.END; i++) {
                if (tokens.isSymbol(';')) {
                    break;
                }
            }
            while (tokens.kind() == Kind.STRING) { // Adjacent string literals are concatenated.
                if (text.length() + tokens.length() > MAX_DYNAMIC_CHARS) {
                    return Optional.of(new Refusal(
                            "PREPARE or EXECUTE IMMEDIATE of more than 2 MB",
                            "the text is too long to be checked; send it as a separate statement"));
                }
                text.append(tokens.text());
                tokens.advance();
            }
            returnTo(mark);
            if (text.length() == 0) {
                return Optional.empty();
            }
            if (nesting >= MAX_NESTING) {
                return Optional.of(new Refusal(
                        "PREPARE or EXECUTE IMMEDIATE nested more than " + MAX_NESTING + " levels deep",
                        "the text is too deeply nested to be checked; send it as a separate statement"));
            }
            return inspect(text.toString(), backslashEscapes, nesting + 1);
        }

        /**
         * Checks {@code SET [STATEMENT] target = value, … [FOR statement]}. Stops at the first item that is not an
         * assignment, as in {@code SET PASSWORD} or {@code CHARACTER SET utf8}.
         */
        private Optional<Refusal> checkSet() {
            int mark = tokens.mark();
            boolean forStatement = tokens.advance() == Kind.WORD && tokens.is("STATEMENT");
            if (!forStatement) {
                returnTo(mark);
            }
            boolean globalKeyword = false; // A scope keyword applies until the next one.
            do {
                mark = tokens.mark();
                tokens.advance();
                boolean prefixed = tokens.kind() == Kind.SYSTEM_VARIABLE;
                if (prefixed) {
                    tokens.advance();
                }
                boolean global = tokens.is("GLOBAL") || tokens.is("PERSIST") || tokens.is("PERSIST_ONLY");
                if (!prefixed && (global || tokens.is("SESSION") || tokens.is("LOCAL"))) {
                    globalKeyword = global;
                }
                returnTo(mark);
                String variable = readTarget(global);
                if (operatorNamed) { // This is SET PASSWORD FOR the operator.
                    return Optional.of(operatorAccountRefusal());
                }
                if (variable.isEmpty() && tokens.isSymbol(',')) {
                    continue; // SET NAMES and SET CHARACTER SET have no equals sign.
                }
                if (variable.isEmpty()) {
                    returnTo(mark);
                    return Optional.empty();
                }
                Optional<Variable> rule =
                        (prefixed ? global : globalKeyword) ? table.globalVariable(variable) : table.variable(variable);
                Optional<Refusal> refused = rule.flatMap(found -> checkValue(variable, found));
                if (refused.isPresent()) {
                    return refused;
                }
                skipValue(forStatement);
            } while (tokens.isSymbol(','));
            atStart = tokens.isSymbol(';') || (forStatement && tokens.is("FOR"));
            return Optional.empty();
        }

        /**
         * Reads the target of an assignment, up to and including {@code =}.
         *
         * @param global whether the target starts with a global scope
         * @return the last part of the system variable's name in upper case, {@code "@"} for any other target, or an
         *     empty string if this is not an assignment
         */
        private String readTarget(boolean global) {
            String name = "";
            int identifierCount = 0;
            boolean system = global;
            boolean notSystemVariable = false; // True for a user variable or a column of NEW.
            for (tokens.advance(); !tokens.isSymbol('='); tokens.advance()) {
                operatorNamed |= RefusalTable.namesNodeUser(tokens);
                switch (tokens.kind()) {
                    case WORD, NAME, STRING -> {
                        name = tokens.upperName();
                        identifierCount++;
                    }
                    case USER_VARIABLE -> notSystemVariable = true;
                    case SYSTEM_VARIABLE -> system = true;
                    default -> {
                        if (!tokens.isSymbol('.') && !tokens.isSymbol(':')) {
                            return "";
                        }
                        notSystemVariable |= tokens.isSymbol('.') && !system;
                    }
                }
            }
            boolean local = identifierCount == 1 && !system && locals.contains(name);
            return notSystemVariable || local ? "@" : name;
        }

        private Optional<Refusal> checkValue(String name, Variable variable) {
            int mark = tokens.mark();
            tokens.advance();
            String value = tokens.kind() == Kind.WORD || tokens.kind() == Kind.STRING ? tokens.upperName() : "?";
            tokens.advance();
            boolean singleToken =
                    tokens.kind() == Kind.END || tokens.isSymbol(',') || tokens.isSymbol(';') || tokens.is("FOR");
            returnTo(mark);
            return singleToken && variable.allowed().contains(value)
                    ? Optional.empty()
                    : Optional.of(new Refusal("SET " + name.toLowerCase(Locale.ROOT), variable.reason()));
        }

        /**
         * Advances to the comma before the next assignment or to the end of the statement, skipping parentheses and
         * strings.
         */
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
