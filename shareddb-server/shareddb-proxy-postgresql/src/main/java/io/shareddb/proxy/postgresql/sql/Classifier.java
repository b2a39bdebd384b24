package io.shareddb.proxy.postgresql.sql;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.shareddb.proxy.core.ReadHint;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Finds the {@link Effect}s of SQL text in one pass over its tokens. An unknown statement counts as a write. The
 * static methods are thread-safe and accept any input.
 */
public final class Classifier {
    private static final int MAX_TEXT_BYTES = 1_000;
    private static final int MAX_NESTING = 2; // A routine's body, and the dynamic SQL in it.
    private static final int MAX_DYNAMIC_TEXTS = 100; // Each may need a pass over the whole code.
    private static final Effects WRITE = Effects.of(Effect.WRITES, Effect.NEEDS_SPACE);
    private static final Effects DEFINITION = Effects.OPAQUE.with(Effects.of(Effect.CHANGES_CATALOG));
    private static final Effects OF_NESTED_CODE = Effects.INHERITED.with(DEFINITION);
    private static final Effects OF_NEW_ROUTINE = Effects.of(Effect.EXPOSES_COMMITS, Effect.ASSIGNS_UNKNOWN);
    private static final Set<String> BLOCK_STARTS = Builtins.words("begin then else loop");
    private static final Set<String> BEFORE_EXECUTE = Builtins.words("; begin then else loop for in query");
    private static final Set<String> DATA_VERBS = Builtins.words("select insert update delete merge with values call");
    private static final Set<String> BEFORE_TEMPORARY = Builtins.words("create replace into local global");

    /** The first tokens of all statements that are not {@linkplain SqlStatement#lengthy lengthy}. */
    private static final Set<String> ORDINARY_VERBS = Builtins.words("""
            ; ( abort begin call close commit deallocate declare delete discard end execute explain fetch insert listen
            load lock merge move notify prepare release reset rollback savepoint select set show start table unlisten
            update values with
            """);

    private final Lexer lexer;
    private final Findings findings;
    private final int nesting;
    private final Lexer start;
    private final FromClauses fromClauses = new FromClauses();
    private Context context = Context.QUERY;
    private Token previous = Token.END;
    private Token beforePrevious = Token.END;
    private Strings strings = Strings.DATA;
    private boolean blockOpen;
    private int dynamicTexts;
    private int atomicBodies; // Each BEGIN ATOMIC has an END that leaves the transaction block open.

    /** The most that a string in the code may become through dynamic SQL, in ascending order. */
    private enum Strings {
        DATA,
        FRAGMENT,
        STATEMENT
    }

    /** The kind of the current statement, as far as it changes the meaning of later tokens. */
    private enum Context {
        QUERY,
        /** {@code SET} or {@code RESET}, whose operands are not objects. */
        SETTING,
        COPY,
        DEFINITION,
        /** The definition of a function or a procedure, whose strings are code that runs later. */
        ROUTINE,
        /** {@code DO}, whose string is code that runs now. */
        BLOCK,
        /** A statement whose names are roles. */
        ROLES
    }

    private Classifier(Lexer lexer, Findings findings, int nesting) {
        this.lexer = lexer;
        this.findings = findings;
        this.nesting = nesting;
        this.start = lexer.fork();
    }

    /**
     * The settings of a session that determine how the proxy reads its statements.
     *
     * @param backslashEscapes whether {@code standard_conforming_strings} is off
     * @param asciiSafe false if the client's encoding, such as SJIS, uses ASCII bytes within multibyte characters
     * @param superuser whether the session's role is a superuser
     */
    public record Syntax(boolean backslashEscapes, boolean asciiSafe, boolean superuser) {
        public static final Syntax STANDARD = new Syntax(false, true, false);

        private static final Set<String> UNSAFE = Builtins.words("BIG5 GB18030 GBK JOHAB SHIFT_JIS_2004 SJIS UHC");

        /** Returns the syntax after the engine has reported a setting. */
        public Syntax after(String name, String value) {
            return switch (name) {
                case "standard_conforming_strings" -> new Syntax(value.equals("off"), asciiSafe, superuser);
                case "client_encoding" -> new Syntax(backslashEscapes, !UNSAFE.contains(value), superuser);
                case "is_superuser" -> new Syntax(backslashEscapes, asciiSafe, value.equals("on"));
                default -> this;
            };
        }
    }

    /** Classifies the bytes of {@code sql} from {@code start} up to {@code end}. The result does not retain them. */
    public static SqlStatement classify(byte[] sql, int start, int end, Syntax syntax) {
        Findings findings = new Findings();
        Lexer lexer = new Lexer(sql, start, end, syntax.backslashEscapes());
        new Classifier(lexer, findings, 0).scan();
        if (!syntax.asciiSafe() && IntStream.range(start, end - 1).anyMatch(i -> sql[i] < 0 && sql[i + 1] >= '@')) {
            findings.add(Effects.OPAQUE.with(Effects.of(Effect.COMMITS, Effect.LEAVES_BLOCK_OPEN)));
        }
        return findings.toStatement(new String(sql, start, Math.min(end - start, MAX_TEXT_BYTES), UTF_8), lexer.hint());
    }

    /** Returns whether the text at {@code start}, which may be cut off, begins with a query or a change of rows. */
    public static boolean startsWithDataVerb(byte[] sql, int start) {
        return new Lexer(sql, start, sql.length, false).next().isAnyOf(DATA_VERBS);
    }

    /** Returns whether the statement begins with a query or a change of rows. */
    public static boolean startsWithDataVerb(SqlStatement statement) {
        return startsWithDataVerb(statement.text().getBytes(UTF_8), 0);
    }

    /** Returns whether the statement is one {@code COMMIT} without options. */
    public static boolean isCommit(SqlStatement statement) {
        if (!statement.has(Effect.COMMITS) || statement.text().getBytes(UTF_8).length >= MAX_TEXT_BYTES) {
            return false;
        }
        Lexer words = Lexer.of(statement.text(), false);
        Token verb = words.next();
        Token next = words.next();
        while (next.is("work") || next.is("transaction") || next.is(";")) {
            next = words.next();
        }
        return (verb.is("commit") || verb.is("end")) && next.isEnd();
    }

    /** Classifies the body of a routine in SQL or PL/pgSQL. */
    static SqlStatement classifyBody(String body) {
        Findings findings = new Findings();
        new Classifier(Lexer.of(body, false), findings, 1).scanBody();
        return findings.toStatement("", ReadHint.NONE);
    }

    private void scanBody() {
        Lexer ahead = lexer.fork();
        Token before = Token.END;
        for (Token token = ahead.next(); !token.isEnd(); before = token, token = ahead.next()) {
            if (token.is("execute") && (before.isEnd() || before.isAnyOf(BEFORE_EXECUTE))) {
                strings = Collections.max(List.of(strings, scanDynamic(ahead.fork())));
            }
        }
        scan();
        // A timeout can end the wait of a commit in this code, before the proxy can check the session's settings.
        if (findings.has(Effect.HIDES_WARNINGS)) {
            findings.add(Effect.EXPOSES_COMMITS);
        }
    }

    /**
     * Classifies the SQL that {@code expression} computes, and assumes the worst if it is unreadable.
     *
     * @return the role that other strings of the code may have in it
     */
    private Strings scanDynamic(Lexer expression) {
        Optional<DynamicSql> sql = nesting < MAX_NESTING && ++dynamicTexts <= MAX_DYNAMIC_TEXTS
                ? DynamicSql.read(expression, start)
                : Optional.empty();
        findings.add(sql.isPresent() ? Effects.OPAQUE : Effects.UNIDENTIFIED);
        sql.ifPresent(text -> {
            findings.keeping(OF_NESTED_CODE, new Classifier(text.lexer(), findings, MAX_NESTING)::scanBody);
            if (text.hasComputedName()) {
                findings.addAnyRelation();
            }
            if (text.readsComputedSequence()) {
                findings.add(Effect.NEEDS_PRIMARY);
            }
        });
        return sql.map(text -> text.hasFragments() ? Strings.FRAGMENT : Strings.DATA)
                .orElse(Strings.STATEMENT);
    }

    private void scan() {
        for (Token token = lexer.next(); !token.isEnd(); token = lexer.next()) {
            if (previous.isEnd() || previous.is(";") || (nesting > 0 && previous.isAnyOf(BLOCK_STARTS))) {
                onVerb(token);
            } else if ((token.isName() || token.isOperator()) && context != Context.SETTING) {
                findings.add(Effect.READS);
            }
            boolean isSource = fromClauses.accept(previous, token);
            if (token.isName()) {
                onName(token, isSource);
            } else if (token.kind() == Token.Kind.STRING) {
                onString(token);
            } else if (token.is("(") && previous.isName()) {
                findings.addCall(previous);
                onCall(previous.text());
            }
            beforePrevious = previous;
            previous = token;
        }
        if (blockOpen && nesting == 0) {
            findings.add(Effect.LEAVES_BLOCK_OPEN);
        }
    }

    private void onVerb(Token verb) {
        context = Context.QUERY;
        if (!verb.isAnyOf(ORDINARY_VERBS)) {
            findings.markLengthy();
        }
        Lexer rest = lexer.fork();
        switch (verb.text()) {
            case "select", "with", "values", "table", "(", "explain" -> findings.add(Effect.QUERIES);
            case "set" -> {
                context = Context.SETTING;
                SettingRules.set(rest, findings);
            }
            case "reset" -> {
                context = Context.SETTING;
                findings.add(Effect.CHANGES_STATE, Effect.EVADES_QUORUM, Effect.CONFIGURES_PROXY);
                String name = rest.next().text();
                if (name.equals("all") || name.startsWith("shareddb")) {
                    findings.add(Effect.RESETS_CONSISTENCY);
                }
            }
            case "begin", "start" -> {
                blockOpen = true;
                findings.add(previous.isEnd() ? Effects.of(Effect.BEGINS) : Effects.NONE);
            }
            case "commit", "end" -> onCommit(verb, rest.next());
            case "rollback", "abort" -> onRollback(rest.next(), rest.next());
            case ";", "show", "savepoint", "release", "checkpoint" -> {}
            case "lock" -> onLock(rest);
            case "notify" -> findings.add(Effect.CALLS);
            case "listen" -> findings.add(Effect.CHANGES_STATE);
            case "unlisten" -> findings.add(Effect.CHANGES_STATE, Effect.RELEASES_STATE);
            case "discard" ->
                findings.add(
                        Effect.CHANGES_STATE, Effect.RELEASES_STATE, Effect.EVADES_QUORUM, Effect.RESETS_CONSISTENCY);
            case "load" -> findings.add(Effect.HIDES_STATE, Effect.OUTLASTS_DISCARD);
            case "declare" -> findings.add(Effect.DEFERS);
            case "fetch", "move" -> findings.add(Effect.RUNS_DEFERRED);
            case "close" -> findings.add(Effect.RELEASES_STATE);
            case "prepare", "deallocate" -> onPrepared(verb, rest.next(), rest.next());
            case "copy" -> context = Context.COPY;
            case "call" -> findings.add(WRITE.with(Effects.of(Effect.EVADES_QUORUM)));
            case "do" -> {
                context = Context.BLOCK;
                findings.add(WRITE.with(Effects.OPAQUE).with(Effects.of(Effect.READS)));
            }
            case "grant", "revoke" -> {
                context = Context.ROLES;
                findings.add(WRITE);
            }
            case "create", "alter", "drop" -> onDefinition(verb, rest);
            case "truncate" -> findings.add(Effect.WRITES);
            default -> findings.add(WRITE);
        }
    }

    /** Ignores a lock on a catalog, which could block the operator's own query that sends the lock to the standbys. */
    private void onLock(Lexer rest) {
        for (Token token = rest.next(); !token.isEnd() && !token.is(";"); token = rest.next()) {
            boolean weaker =
                    token.is("in") && !(rest.next().is("access") && rest.next().is("exclusive"));
            if (weaker || token.text().startsWith("pg_")) {
                return;
            }
        }
        findings.add(Effect.BLOCKS_READERS);
    }

    private void onCommit(Token verb, Token second) {
        if (second.is("prepared")) {
            findings.add(Effect.COMMITS);
        } else if (verb.is("end") && atomicBodies > 0) {
            atomicBodies--;
            findings.add(Effect.ENDS, Effect.COMMITS); // The words BEGIN ATOMIC may also have been names.
        } else {
            onBlockEnd(Effect.ENDS, Effect.COMMITS);
        }
    }

    private void onBlockEnd(Effect... effects) {
        findings.add(effects);
        Lexer rest = lexer.fork();
        Token next = rest.next();
        if (next.is("work") || next.is("transaction")) {
            next = rest.next();
        }
        blockOpen = next.is("and") && rest.next().is("chain");
        if (blockOpen) {
            findings.add(Effect.CHAINS);
        }
    }

    private void onRollback(Token second, Token third) {
        if (second.is("prepared")) {
            findings.add(Effect.COMMITS);
        } else if (!second.is("to") && !third.is("to")) {
            onBlockEnd(Effect.ENDS);
        }
    }

    private void onPrepared(Token verb, Token second, Token third) {
        if (verb.is("deallocate")) {
            findings.add(Effect.RELEASES_STATE);
            addPreparedName(second.is("prepare") ? third : second);
        } else if (second.is("transaction") && third.kind() == Token.Kind.STRING) {
            onBlockEnd(Effect.ENDS, Effect.COMMITS);
        } else {
            findings.add(Effect.DEFERS, Effect.CHANGES_STATE, Effect.OUTLASTS_ROLLBACK);
            addPreparedName(second);
        }
    }

    private void addPreparedName(Token name) {
        if (nesting == 0 && name.isName() && !name.isObscure()) {
            findings.addPreparedName(name.kind() == Token.Kind.WORD ? name.text() : lexer.original(name, ISO_8859_1));
        }
    }

    private void onDefinition(Token verb, Lexer rest) {
        Token object = rest.next();
        Token first = rest.next();
        Token second = rest.next();
        Token name = first.is("if") && second.is("exists") ? rest.next() : first;
        // The word alone does not suffice, because a role may be named "mapping".
        boolean userMapping = first.is("mapping") && (second.is("for") || second.is("if"));
        context = Refusals.isRoleObject(object) && !userMapping ? Context.ROLES : Context.DEFINITION;
        findings.add(
                verb.is("drop")
                        ? Effects.of(Effect.WRITES, Effect.RELEASES_STATE)
                        : WRITE.with(Effects.of(Effect.DEFINES)));
        findings.refuse(Refusals.ofDefinition(verb, object, name));
        if (verb.is("alter") && object.is("system")) {
            onAlterSystem();
        }
        if (object.is("subscription")) {
            findings.add(Effect.SUBSCRIBES, Effect.ESCAPES);
            if (verb.is("create") && nesting > 0) {
                findings.refuse(Refusals.refuse("CREATE SUBSCRIPTION within code", "send it as a statement"));
            }
        }
    }

    private void onAlterSystem() {
        if (nesting > 0) {
            findings.refuse(Refusals.ALTER_SYSTEM_IN_CODE);
        } else if (!findings.isRefused()) { // A text with several such statements is read only once.
            AlterSystemReader.read(start.fork(), findings);
        }
    }

    private void onName(Token name, boolean isSource) {
        findings.addName(name);
        if (isSource) {
            findings.addSource(name);
        }
        if (name.is("atomic") && previous.is("begin")) {
            atomicBodies++;
        }
        if (name.is("write") && previous.is("read")) {
            findings.add(Effect.ALLOWS_WRITES);
        }
        findings.add(name.isObscure() ? Effects.UNIDENTIFIED : Builtins.effectsOf(name.text()));
        if (name.text().equals("pg_settings")
                && (!isSource || previous.is("only"))
                && !lexer.fork().next().is(".")) {
            // An update of this view calls set_config.
            findings.add(Effects.OPAQUE.with(Effects.of(Effect.ASSIGNS_UNKNOWN)));
        }
        if (context == Context.BLOCK && previous.is("language") && !name.text().equals("plpgsql")) {
            findings.add(Effects.UNIDENTIFIED);
        }
        // Code may assemble an assignment from strings. DROP DATABASE ... WITH (FORCE) terminates sessions.
        if ((nesting > 0 && name.text().equals(Refusals.SYNCHRONOUS_COMMIT))
                || (context == Context.DEFINITION && name.is("force") && previous.is("("))) {
            findings.add(Effect.EXPOSES_COMMITS);
        }
        switch (context) {
            case QUERY, COPY -> onQueryWord(name);
            case DEFINITION, ROUTINE -> onDefinitionWord(name);
            case ROLES -> onRoleWord(name);
            case SETTING, BLOCK -> {}
        }
        if (((name.is("temp") || name.is("temporary")) && previous.isAnyOf(BEFORE_TEMPORARY))
                || (name.is("hold") && previous.is("with"))) {
            findings.add(Effect.CHANGES_STATE);
        }
    }

    private void onQueryWord(Token word) {
        if (word.kind() != Token.Kind.WORD) {
            return;
        }
        boolean locksRows = previous.is("for") || previous.is("key");
        switch (word.text()) {
            case "into", "delete", "create" -> findings.add(WRITE);
            case "update" -> findings.add(locksRows ? Effects.NONE : WRITE);

            case "execute" -> {
                findings.add(Effect.CALLS, Effect.RUNS_DEFERRED);
                addPreparedName(lexer.fork().next());
            }
            case "from", "to" -> {
                if (context == Context.COPY) {
                    onCopyTarget(word, lexer.fork());
                }
            }
            default -> {}
        }
    }

    private void onCopyTarget(Token direction, Lexer rest) {
        Token target = rest.next();
        if (target.kind() == Token.Kind.STRING && direction.is("from")) {
            findings.add(WRITE);
        } else if (target.is("program") && rest.next().kind() == Token.Kind.STRING) {
            findings.refuse(Refusals.refuse("COPY with PROGRAM", "it would run a program on one node; use \\copy"));
        } else if (direction.is("from") && (target.is("stdin") || target.is("stdout"))) {
            findings.add(WRITE.with(Effects.of(Effect.COPIES_IN)));
        }
    }

    private void onDefinitionWord(Token word) {
        switch (word.text()) {
            case "function", "procedure", "routine" -> {
                context = Context.ROUTINE;
                findings.add(DEFINITION);
            }
            case "view", "rule", "policy", "extension", "rename", "database" -> findings.add(Effect.CHANGES_CATALOG);
            case "set" -> SettingRules.clause(lexer.fork(), findings);
            case Refusals.SYNCHRONOUS_COMMIT -> SettingRules.subscriptionOption(lexer.fork(), findings);
            default -> {}
        }
    }

    private void onRoleWord(Token word) {
        if (word.is("on")) {
            context = Context.SETTING; // The statement grants privileges, not roles.
        } else if (word.is("set")) {
            SettingRules.clause(lexer.fork(), findings);
        } else if (!previous.is("database") || !beforePrevious.is("in")) {
            findings.refuse(Refusals.ofRole(word));
        }
    }

    private void onCall(String function) {
        switch (function) {
            case "set_config" -> SettingRules.setConfig(lexer.fork(), findings);
            case "query_to_xml", "query_to_xml_and_xmlschema", "ts_stat", "crosstab2", "crosstab3", "crosstab4" ->
                scanDynamic(lexer.fork());
            case "crosstab" -> {
                scanDynamic(lexer.fork());
                scanLastOfTwoArguments();
            }
            case "table_to_xml",
                    "table_to_xml_and_xmlschema",
                    "schema_to_xml",
                    "schema_to_xml_and_xmlschema",
                    "database_to_xml",
                    "database_to_xml_and_xmlschema" -> findings.addAnyRelation();
            case "ts_rewrite" -> scanLastOfTwoArguments();
            default -> findings.refuse(context == Context.QUERY ? Refusals.ofFunction(function) : null);
        }
    }

    /** Classifies the second argument as dynamic SQL, if the call has exactly two. */
    private void scanLastOfTwoArguments() {
        if (++dynamicTexts > MAX_DYNAMIC_TEXTS) {
            findings.add(Effects.UNIDENTIFIED);
            return;
        }
        Lexer rest = lexer.fork();
        Lexer last = rest;
        int commas = 0;
        int depth = 0;
        for (Token token = rest.next(); depth >= 0 && !token.isEnd(); token = rest.next()) {
            depth += token.is("(") ? 1 : token.is(")") ? -1 : 0;
            if (depth == 0 && token.is(",")) {
                commas++;
                last = rest.fork();
            }
        }
        if (commas == 1) {
            scanDynamic(last);
        }
    }

    private void onString(Token string) {
        boolean mayRun = switch (strings) {
            case DATA -> false;
            case FRAGMENT -> !lexer.inside(string).next().is("set"); // That is a clause of an UPDATE.
            case STATEMENT -> true;
        };
        boolean runsNow = context == Context.BLOCK || mayRun;
        if (nesting < MAX_NESTING && (runsNow || context == Context.ROUTINE)) {
            Classifier code = new Classifier(lexer.inside(string), findings, nesting + 1);
            // The catalog lacks a new routine until its transaction commits.
            findings.keeping(runsNow ? OF_NESTED_CODE : OF_NEW_ROUTINE, code::scanBody);
        }
    }
}
