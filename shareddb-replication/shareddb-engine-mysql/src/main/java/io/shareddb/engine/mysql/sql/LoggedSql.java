package io.shareddb.engine.mysql.sql;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A statement that the binlog stores as text.
 *
 * @param database the default database when the statement ran; empty if there was none
 */
public record LoggedSql(String database, String text) {
    private static final Set<String> SYSTEM_DATABASES = Set.of("mysql", "shareddb");
    private static final Set<String> BEFORE_PASSWORD = Set.of("IDENTIFIED", "PASSWORD", "CONNECTION");
    private static final Set<String> AFTER_CLAUSE =
            Set.of("DEFAULT", "COMMENT", "ENUM", "AND", "FROM", "WHERE", "THEN");
    private static final Set<String> BEFORE_COLUMN =
            Set.of("WHERE", "HAVING", "AND", "OR", "NOT", "WHEN", "IF", "ELSEIF");
    private static final Pattern CALL = Pattern.compile("\\s*+[(]");

    /** The category of a statement. */
    public enum Subject {
        /** {@code BEGIN} and {@code COMMIT}. */
        BOUNDARY,
        /** Savepoints and rollbacks within a transaction. */
        SAVEPOINT,
        /** A step of an XA transaction. */
        XA,
        /** Accounts, roles, privileges and credentials for other servers. The statement may contain a password. */
        ACCOUNTS,
        /** An object in a system database. */
        SYSTEM,
        /** An application database as a whole. */
        DATABASE,
        /** Any other statement, usually table DDL. */
        OTHER
    }

    /**
     * Returns whether {@code database} belongs to the engine or the cluster, which store password hashes and secrets
     * there.
     */
    public static boolean isSystemDatabase(String database) {
        return SYSTEM_DATABASES.contains(database);
    }

    /**
     * Classifies the statement by the first object that it names. A text without a statement counts as
     * {@link Subject#ACCOUNTS}.
     */
    public Subject subject() {
        SqlTokens tokens = new SqlTokens(text, true);
        tokens.advance();
        while (tokens.is("SET")) {
            tokens.advance();
            if (!tokens.is("STATEMENT")) {
                return Subject.ACCOUNTS; // This is SET PASSWORD or SET DEFAULT ROLE.
            }
            skipTo(tokens, "FOR");
            tokens.advance();
        }
        return switch (tokens.upperText()) {
            case "BEGIN", "COMMIT" -> Subject.BOUNDARY;
            case "SAVEPOINT", "ROLLBACK", "RELEASE" -> Subject.SAVEPOINT;
            case "XA" -> Subject.XA;
            case "GRANT", "REVOKE", "" -> Subject.ACCOUNTS;
            case "TRUNCATE" -> classifyObject(tokens);
            default -> classifyDdl(tokens);
        };
    }

    private Subject classifyDdl(SqlTokens tokens) {
        while (tokens.advance() != SqlTokens.Kind.END) {
            switch (tokens.kind() == SqlTokens.Kind.WORD ? tokens.upperText() : "") {
                case "DEFINER" -> skipDefiner(tokens);
                case "USER", "ROLE", "SERVER", "PRIVILEGES" -> {
                    return Subject.ACCOUNTS;
                }
                case "DATABASE", "SCHEMA" -> {
                    return isSystemDatabase(readName(tokens)) ? Subject.SYSTEM : Subject.DATABASE;
                }
                case "INDEX" -> {
                    skipTo(tokens, "ON");
                    return classifyObject(tokens);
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
                    return classifyObject(tokens);
                }
                default -> {}
            }
        }
        return Subject.OTHER;
    }

    /**
     * Skips the definer's name, which could be a keyword such as {@code user}. {@code SQL SECURITY DEFINER} has no name
     * to skip.
     */
    private static void skipDefiner(SqlTokens tokens) {
        int mark = tokens.mark();
        tokens.advance();
        if (tokens.isSymbol('=')) {
            tokens.advance();
        } else {
            tokens.returnTo(mark);
        }
    }

    private Subject classifyObject(SqlTokens tokens) {
        String first = readName(tokens);
        tokens.advance();
        return isSystemDatabase(tokens.isSymbol('.') ? first : database) ? Subject.SYSTEM : Subject.OTHER;
    }

    private static String readName(SqlTokens tokens) {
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

    /**
     * Returns the savepoint name at the end of {@code SAVEPOINT} or {@code ROLLBACK TO}, unquoted and in lower case.
     */
    public String savepoint() {
        SqlTokens tokens = new SqlTokens(text, false);
        String last = "";
        while (tokens.advance() != SqlTokens.Kind.END) {
            last = tokens.text();
        }
        return last.toLowerCase(Locale.ROOT);
    }

    /** Returns whether any token, quoted or not, equals {@code name}, ignoring case. */
    public boolean mentions(String name) {
        SqlTokens tokens = new SqlTokens(text, true);
        while (tokens.advance() != SqlTokens.Kind.END) {
            if (tokens.text().equalsIgnoreCase(name)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the text with each password in table options and routine bodies replaced by {@code '…'}. */
    public String withoutPasswords() {
        StringBuilder result = new StringBuilder();
        SqlTokens tokens = new SqlTokens(text, true);
        int copied = 0;
        int checkDepth = 0; // Parenthesis depth in a CHECK constraint, which compares a column and sets no password.
        boolean afterCheck = false;
        boolean inPasswordClause = false;
        boolean inCondition = false; // Whether the previous token makes a following name a column.
        while (tokens.advance() != SqlTokens.Kind.END) {
            if (checkDepth > 0 || (afterCheck && tokens.isSymbol('('))) {
                checkDepth += tokens.isSymbol('(') ? 1 : tokens.isSymbol(')') ? -1 : 0;
                afterCheck = false;
                inPasswordClause = false;
                continue;
            }
            afterCheck = tokens.is("CHECK");
            if (inPasswordClause && tokens.kind() == SqlTokens.Kind.STRING) {
                result.append(text, copied, tokens.begin()).append("'…'");
                copied = tokens.mark();
            }
            inPasswordClause = startsClause(tokens, inCondition) || (inPasswordClause && !endsClause(tokens));
            inCondition = BEFORE_COLUMN.stream().anyMatch(tokens::is)
                    || tokens.isSymbol('.')
                    || (inCondition && tokens.isSymbol('('));
        }
        return result.append(text, copied, text.length()).toString();
    }

    /** Returns whether the current token is a keyword of a password clause, and not a column in a condition. */
    private boolean startsClause(SqlTokens tokens, boolean inCondition) {
        return BEFORE_PASSWORD.stream().anyMatch(tokens::is)
                && (!inCondition
                        || tokens.is("IDENTIFIED")
                        || CALL.matcher(text)
                                .region(tokens.mark(), text.length())
                                .lookingAt());
    }

    /**
     * Returns whether the current token ends a password clause. A column may be named {@code password}, but its default
     * and its comment are not secret.
     */
    private static boolean endsClause(SqlTokens tokens) {
        return tokens.isSymbol(',')
                || tokens.isSymbol(';')
                || AFTER_CLAUSE.stream().anyMatch(tokens::is)
                || tokens.isSymbol('<')
                || tokens.isSymbol('!');
    }
}
