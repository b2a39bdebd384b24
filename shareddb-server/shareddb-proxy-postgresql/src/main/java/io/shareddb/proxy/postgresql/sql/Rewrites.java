package io.shareddb.proxy.postgresql.sql;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.shareddb.engine.postgresql.server.PostgresServer;
import java.util.Arrays;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The only changes that the proxy makes to SQL text. None of them touches data. Stateless. */
public final class Rewrites {
    private static final Pattern ASYNCHRONOUS = Pattern.compile("(?i)(?:(?<set>set\\s+(?:local\\s+|session\\s+)?"
            + "\"?synchronous_commit\"?\\s*(?:=|to\\b)\\s*'?)|set_config\\s*\\(\\s*'synchronous_commit'\\s*,\\s*')"
            + "(?<value>off|local|false|no|0)\\b");

    /** The query with which tools such as {@code vacuumdb} and {@code pg_dumpall} list the databases to visit. */
    private static final Pattern DATABASES = Pattern.compile(
            "(?i)\\A(SELECT datname FROM (?:pg_catalog\\.)?pg_database(?: d)? WHERE )(?=datallowconn\\b)");

    /** A role in the output of {@code pg_dumpall}. Only a superuser may mention three of these attributes. */
    private static final Pattern DUMPED_ROLE = Pattern.compile("\\A(ALTER ROLE (?:\\w+|\"[^\"]+\") WITH) NOSUPERUSER"
            + "( \\w*INHERIT \\w*CREATEROLE \\w*CREATEDB \\w*LOGIN)(?: NOREPLICATION|( REPLICATION)) NOBYPASSRLS");

    /** The keywords that can follow the name of the table in {@code SELECT INTO}. */
    private static final Set<String> AFTER_TARGET = Set.of(
            "from",
            "where",
            "group",
            "having",
            "window",
            "order",
            "limit",
            "offset",
            "fetch",
            "for",
            "union",
            "intersect",
            "except");

    private Rewrites() {}

    /** Returns {@code body} with the text of {@code sql} from {@code start} on rewritten, or else the same array. */
    public static byte[] apply(SqlStatement sql, byte[] body, int start, Classifier.Syntax syntax) {
        boolean dumpedRole =
                !syntax.superuser() && DUMPED_ROLE.matcher(sql.text()).lookingAt();
        boolean mayBeAsynchronous = sql.has(Effect.EXPOSES_COMMITS) && !sql.has(Effect.DEFINES) && syntax.asciiSafe();
        boolean mayBeUnlogged = sql.has(Effect.WRITES) && sql.names().mayContain("unlogged") && syntax.asciiSafe();
        if (!dumpedRole
                && !mayBeAsynchronous
                && !mayBeUnlogged
                && !sql.has(Effect.SUBSCRIBES)
                && !DATABASES.matcher(sql.text()).lookingAt()) {
            return body;
        }
        String all = new String(body, ISO_8859_1);
        int end = all.indexOf(0, start);
        String text = all.substring(start, end);
        if (mayBeUnlogged) {
            text = keepLogged(text, syntax, /* inBlock= */ false);
        }
        if (sql.has(Effect.SUBSCRIBES)) {
            text = subscribeSynchronously(text, syntax);
        } else if (dumpedRole) {
            text = DUMPED_ROLE.matcher(text).replaceFirst("$1$2$3");
        } else if (mayBeAsynchronous) {
            text = keepSynchronous(text, syntax);
        } else {
            text = DATABASES.matcher(text).replaceFirst("$1datname <> '" + PostgresServer.METADATA_DATABASE + "' AND ");
        }
        byte[] changed = (all.substring(0, start) + text + all.substring(end)).getBytes(ISO_8859_1);
        return Arrays.equals(changed, body) ? body : changed;
    }

    /** Removes the requests for unlogged relations, whose content no other node would get. Keeps all offsets. */
    private static String keepLogged(String text, Classifier.Syntax syntax, boolean inBlock) {
        Lexer lexer = new Lexer(text.getBytes(ISO_8859_1), 0, text.length(), syntax.backslashEscapes());
        StringBuilder changed = new StringBuilder(text);
        Token verb = Token.END;
        Token previous = Token.END;
        for (Token token = lexer.next(); !token.isEnd(); previous = token, token = lexer.next()) {
            verb = previous.isEnd() || previous.is(";") ? token : verb;
            if (!inBlock && verb.is("do") && token.kind() == Token.Kind.STRING && text.startsWith("$", token.end())) {
                String body = text.substring(token.start(), token.end());
                changed.replace(token.start(), token.end(), keepLogged(body, syntax, /* inBlock= */ true));
            }
            if (!token.is("unlogged")) {
                continue;
            }
            Token next = lexer.fork().next();
            // The word is not reserved, so it may also name a table, a column or a setting.
            boolean selectsInto = !inBlock
                    && verb.is("select")
                    && previous.is("into")
                    && next.isName()
                    && !next.isAnyOf(AFTER_TARGET);
            if (selectsInto || (previous.is("create") && (next.is("table") || next.is("sequence")))) {
                changed.replace(token.start(), token.end(), "        ");
            } else if (verb.is("alter") && previous.is("set") && (next.isEnd() || next.is(";") || next.is(","))) {
                changed.replace(token.start(), token.end(), "  LOGGED");
            }
        }
        return changed.toString();
    }

    /** Adds {@code synchronous_commit = on} to each {@code CREATE SUBSCRIPTION} that lacks the option. */
    private static String subscribeSynchronously(String text, Classifier.Syntax syntax) {
        Lexer lexer = new Lexer(text.getBytes(ISO_8859_1), 0, text.length(), syntax.backslashEscapes());
        StringBuilder changed = new StringBuilder(text);
        for (Token first = lexer.next(); !first.isEnd(); first = lexer.next()) {
            boolean lacksOption = first.is("create") && lexer.fork().next().is("subscription");
            int options = -1;
            Token token = first;
            while (!token.is(";") && !token.isEnd()) {
                options = options < 0 && token.is("(") ? token.end() : options;
                lacksOption &= options < 0 || !token.text().equals(Refusals.SYNCHRONOUS_COMMIT);
                token = lexer.next();
            }
            int shift = changed.length() - text.length();
            if (lacksOption && options >= 0) {
                changed.insert(shift + options, "synchronous_commit = on, ");
            } else if (lacksOption) {
                changed.insert(
                        shift + (token.isEnd() ? text.length() : token.start()), "\nWITH (synchronous_commit = on)");
            }
        }
        return changed.toString();
    }

    /** Makes each plain assignment to {@code synchronous_commit} assign {@code on}, which is cheaper than a hazard. */
    private static String keepSynchronous(String text, Classifier.Syntax syntax) {
        Lexer lexer = new Lexer(text.getBytes(ISO_8859_1), 0, text.length(), syntax.backslashEscapes());
        Matcher match = ASYNCHRONOUS.matcher(text);
        StringBuilder changed = new StringBuilder();
        int copied = 0;
        Token previous = Token.END;
        boolean inOtherSchema = false;
        for (Token token = lexer.next(); !token.isEnd(); previous = token, token = lexer.next()) {
            if (token.kind() == Token.Kind.WORD
                    && !inOtherSchema
                    && match.region(token.start(), text.length()).lookingAt()
                    && (match.group("set") == null || previous.isEnd() || previous.is(";"))) {
                changed.append(text, copied, match.start("value")).append("on");
                copied = match.end();
            }
            inOtherSchema = token.is(".") && !previous.text().equals("pg_catalog");
        }
        return changed.append(text, copied, text.length()).toString();
    }
}
