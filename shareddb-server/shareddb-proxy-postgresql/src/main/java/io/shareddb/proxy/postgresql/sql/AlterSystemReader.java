package io.shareddb.proxy.postgresql.sql;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.shareddb.engine.postgresql.server.AlterSystem;
import io.shareddb.engine.postgresql.wire.ErrorResponse;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Reads a text that must be one {@code ALTER SYSTEM}, which the leader's node executes in place of its engine. Not
 * thread-safe.
 *
 * @see <a href="https://www.postgresql.org/docs/current/sql-altersystem.html">ALTER SYSTEM</a>
 */
final class AlterSystemReader {
    private static final int MAX_BYTES = 16 << 10;
    private static final String SEARCH_PATH = "search_path";
    private static final Set<String> LISTS =
            Builtins.words("datestyle log_connections search_path shared_preload_libraries");

    private final Lexer lexer;
    private Token token;

    /** Ends the reading with an error for the client. */
    private static final class InvalidStatementException extends Exception {
        private final transient ErrorResponse error;

        InvalidStatementException(ErrorResponse error) {
            super(error.message(), null, false, false);
            this.error = error;
        }
    }

    private AlterSystemReader(Lexer lexer) {
        this.lexer = lexer;
        this.token = lexer.next();
    }

    /** Adds the statement, or else a refusal, to {@code findings}. The lexer is at the start of the whole text. */
    static void read(Lexer text, Findings findings) {
        try {
            findings.alterSystem(new AlterSystemReader(text).statement());
        } catch (InvalidStatementException e) {
            findings.refuse(e.error);
        }
    }

    private AlterSystem statement() throws InvalidStatementException {
        skipSemicolons();
        if (!accept("alter") || !accept("system")) {
            throw new InvalidStatementException(Refusals.ALTER_SYSTEM_IN_BLOCK);
        }
        if (lexer.remainingBytes() > MAX_BYTES) {
            throw error("54000", "a text with ALTER SYSTEM can have at most " + MAX_BYTES + " bytes");
        }
        AlterSystem statement;
        if (accept("reset")) {
            statement = new AlterSystem(accept("all") ? Optional.empty() : Optional.of(name()), Optional.empty());
        } else {
            require(accept("set"));
            String name = name();
            require(accept("=") || accept("to"));
            statement = new AlterSystem(
                    Optional.of(name), accept("default") ? Optional.empty() : Optional.of(values(name)));
        }
        require(token.isEnd() || token.is(";"));
        skipSemicolons();
        if (!token.isEnd()) {
            throw new InvalidStatementException(Refusals.ALTER_SYSTEM_IN_BLOCK);
        }
        return statement;
    }

    private String name() throws InvalidStatementException {
        List<String> parts = new ArrayList<>();
        do {
            require(token.isName() && !token.text().isEmpty());
            parts.add(decode(advance().text()));
        } while (accept("."));
        return String.join(".", parts);
    }

    private String values(String name) throws InvalidStatementException {
        List<String> values = new ArrayList<>();
        do {
            String value = value();
            boolean quoted = name.equals(SEARCH_PATH) && !value.matches("[a-z_][a-z0-9_]*");
            values.add(quoted ? '"' + value.replace("\"", "\"\"") + '"' : value);
        } while (accept(","));
        if (values.size() > 1 && !LISTS.contains(name)) {
            throw error("22023", "SET " + name + " takes only one argument");
        }
        return String.join(", ", values);
    }

    private String value() throws InvalidStatementException {
        if (token.kind() == Token.Kind.WORD) {
            return decode(advance().text());
        }
        if (token.kind() != Token.Kind.STRING && token.kind() != Token.Kind.QUOTED_NAME) {
            return number();
        }
        if (token.isObscure()) {
            throw error("0A000", "Shared DB needs the value of ALTER SYSTEM in one part and without escape sequences");
        }
        require(lexer.isClosed(token));
        String text = token.kind() == Token.Kind.STRING
                ? lexer.content(token).orElseThrow()
                : lexer.text(token.start(), token.end()).replace("\"\"", "\"");
        var _ = advance();
        return decode(text);
    }

    /** Joins the adjacent tokens into which the lexer splits a number such as {@code 1.5e-3}. */
    private String number() throws InvalidStatementException {
        String sign = !accept("+") && accept("-") ? "-" : "";
        Token first = token;
        int end = first.start();
        while (!token.isEnd() && token.start() == end && !token.is(",") && !token.is(";")) {
            end = advance().end();
        }
        String number = lexer.text(first.start(), end);
        if (!number.matches("(?i)(\\d+\\.?\\d*|\\.\\d+)(e[-+]?\\d+)?")) {
            throw syntaxError(first);
        }
        return sign + number;
    }

    private static String decode(String bytes) throws InvalidStatementException {
        try {
            return UTF_8.newDecoder()
                    .decode(ByteBuffer.wrap(bytes.getBytes(ISO_8859_1)))
                    .toString();
        } catch (CharacterCodingException _) {
            throw error("22021", "Shared DB needs the text of ALTER SYSTEM in UTF-8");
        }
    }

    private void skipSemicolons() {
        while (token.is(";")) {
            var _ = advance();
        }
    }

    private boolean accept(String expected) {
        boolean found = token.is(expected);
        if (found) {
            var _ = advance();
        }
        return found;
    }

    private Token advance() {
        Token current = token;
        token = lexer.next();
        return current;
    }

    private void require(boolean condition) throws InvalidStatementException {
        if (!condition) {
            throw syntaxError(token);
        }
    }

    private InvalidStatementException syntaxError(Token at) {
        return error(
                "42601",
                at.isEnd()
                        ? "syntax error at end of input"
                        : "syntax error at or near \"" + lexer.original(at, UTF_8) + "\"");
    }

    private static InvalidStatementException error(String sqlState, String message) {
        return new InvalidStatementException(ErrorResponse.error(sqlState, message));
    }
}
