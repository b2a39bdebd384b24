package io.shareddb.engine.mysql.sql;

import java.util.Locale;
import java.util.Set;

/**
 * A statement that a binlog holds as text.
 *
 * @param database current when it ran; empty for none
 */
public record LoggedSql(String database, String text) {
    private static final Set<String> SYSTEM_DATABASES = Set.of("mysql", "shareddb");
    private static final Set<String> BEFORE_PASSWORD = Set.of("IDENTIFIED", "PASSWORD", "CONNECTION");

    /** What a statement is about. */
    public enum Subject {
        /** {@code BEGIN} and {@code COMMIT}. */
        BOUNDARY,
        /** Savepoints and rollbacks within a transaction. */
        SAVEPOINT,
        /** A step of an XA transaction. */
        XA,
        /** Accounts, roles, privileges and logins at other servers. It may hold a password. */
        ACCOUNTS,
        /** An object in a system database. */
        SYSTEM,
        /** A whole database of an application. */
        DATABASE,
        /** Anything else, mostly the definition of a table. */
        OTHER
    }

    /** Whether {@code database} belongs to the engine or the cluster, which keep password hashes and secrets there. */
    public static boolean isSystem(String database) {
        return SYSTEM_DATABASES.contains(database);
    }

    /** Judged by the first object that it names. Text without a statement counts as {@link Subject#ACCOUNTS}. */
    public Subject subject() {
        SqlTokens tokens = new SqlTokens(text, true);
        tokens.advance();
        while (tokens.is("SET")) {
            tokens.advance();
            if (!tokens.is("STATEMENT")) {
                return Subject.ACCOUNTS; // SET PASSWORD, SET DEFAULT ROLE
            }
            skipTo(tokens, "FOR");
            tokens.advance();
        }
        return switch (tokens.upperText()) {
            case "BEGIN", "COMMIT" -> Subject.BOUNDARY;
            case "SAVEPOINT", "ROLLBACK", "RELEASE" -> Subject.SAVEPOINT;
            case "XA" -> Subject.XA;
            case "GRANT", "REVOKE", "" -> Subject.ACCOUNTS;
            case "TRUNCATE" -> ofObject(tokens);
            default -> ofDefinition(tokens);
        };
    }

    private Subject ofDefinition(SqlTokens tokens) {
        while (tokens.advance() != SqlTokens.Kind.END) {
            switch (tokens.kind() == SqlTokens.Kind.WORD ? tokens.upperText() : "") {
                case "DEFINER" -> skipDefiner(tokens);
                case "USER", "ROLE", "SERVER", "PRIVILEGES" -> {
                    return Subject.ACCOUNTS;
                }
                case "DATABASE", "SCHEMA" -> {
                    return isSystem(name(tokens)) ? Subject.SYSTEM : Subject.DATABASE;
                }
                case "INDEX" -> {
                    skipTo(tokens, "ON");
                    return ofObject(tokens);
                }
                case "TABLE",
                        "TABLES",
                        "VIEW",
                        "TRIGGER",
                        "PROCEDURE",
                        "FUNCTION",
                        "EVENT",
                        "SEQUENCE",
                        "PACKAGE",
                        "FROM" -> {
                    return ofObject(tokens);
                }
                default -> {}
            }
        }
        return Subject.OTHER;
    }

    /** The definer may be called {@code user}. {@code SQL SECURITY DEFINER} names nobody. */
    private static void skipDefiner(SqlTokens tokens) {
        int mark = tokens.mark();
        tokens.advance();
        if (tokens.isSymbol('=')) {
            tokens.advance();
        } else {
            tokens.returnTo(mark);
        }
    }

    private Subject ofObject(SqlTokens tokens) {
        String first = name(tokens);
        tokens.advance();
        return isSystem(tokens.isSymbol('.') ? first : database) ? Subject.SYSTEM : Subject.OTHER;
    }

    private static String name(SqlTokens tokens) {
        do {
            tokens.advance();
        } while (tokens.is("TABLE") || tokens.is("IF") || tokens.is("NOT") || tokens.is("EXISTS"));
        return tokens.text();
    }

    private static void skipTo(SqlTokens tokens, String keyword) {
        while (tokens.kind() != SqlTokens.Kind.END && !tokens.is(keyword)) {
            tokens.advance();
        }
    }

    /** The name that a {@code SAVEPOINT} or {@code ROLLBACK TO} ends with, without quotes and in lower case. */
    public String savepoint() {
        SqlTokens tokens = new SqlTokens(text, false);
        String last = "";
        while (tokens.advance() != SqlTokens.Kind.END) {
            last = tokens.text();
        }
        return last.toLowerCase(Locale.ROOT);
    }

    /** Whether one of its words is {@code name}, quoted or not, in any letter case. */
    public boolean mentions(String name) {
        SqlTokens tokens = new SqlTokens(text, true);
        while (tokens.advance() != SqlTokens.Kind.END) {
            if (tokens.text().equalsIgnoreCase(name)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the text with {@code '…'} for passwords in options of tables and bodies of routines. */
    public String withoutPasswords() {
        StringBuilder result = new StringBuilder();
        SqlTokens tokens = new SqlTokens(text, true);
        int copied = 0;
        int checkDepth = 0; // of parentheses in a CHECK constraint, which compares a column and sets no password
        boolean afterCheck = false;
        boolean secret = false;
        while (tokens.advance() != SqlTokens.Kind.END) {
            if (checkDepth > 0 || (afterCheck && tokens.isSymbol('('))) {
                checkDepth += tokens.isSymbol('(') ? 1 : tokens.isSymbol(')') ? -1 : 0;
                afterCheck = false;
                secret = false;
                continue;
            }
            afterCheck = tokens.is("CHECK");
            if (secret && tokens.kind() == SqlTokens.Kind.STRING) {
                result.append(text, copied, tokens.begin()).append("'…'");
                copied = tokens.mark();
            }
            secret = BEFORE_PASSWORD.stream().anyMatch(tokens::is) || (secret && !endsClause(tokens));
        }
        return result.append(text, copied, text.length()).toString();
    }

    /** A column may be called {@code password}; its default and its comment are no secrets. */
    private static boolean endsClause(SqlTokens tokens) {
        return tokens.isSymbol(',')
                || tokens.isSymbol(';')
                || tokens.is("DEFAULT")
                || tokens.is("COMMENT")
                || tokens.is("ENUM")
                || tokens.isSymbol('<')
                || tokens.isSymbol('!');
    }
}
