package io.shareddb.proxy.postgresql.sql;

import java.util.Set;

/**
 * One token of SQL text.
 *
 * @param text the start of the content in lower case, with one character per byte; empty for an obscure token
 * @param start the offset of the content, which excludes any quotes
 * @param end the offset after the content
 */
record Token(Kind kind, String text, int start, int end) {
    static final Token END = new Token(Kind.END, "", 0, 0);

    private static final int HASHED_CHARACTERS = 32; // The engine truncates long names.

    enum Kind {
        WORD,
        QUOTED_NAME,
        STRING,
        NUMBER,
        PARAMETER,
        SYMBOL,
        END
    }

    /** Returns whether this token is the given keyword or symbol. */
    boolean is(String expected) {
        return (kind == Kind.WORD || kind == Kind.SYMBOL) && text.equals(expected);
    }

    boolean isAnyOf(Set<String> expected) {
        return (kind == Kind.WORD || kind == Kind.SYMBOL) && expected.contains(text);
    }

    boolean isName() {
        return kind == Kind.WORD || kind == Kind.QUOTED_NAME;
    }

    boolean isOperator() {
        return kind == Kind.SYMBOL && !"(),;".contains(text);
    }

    boolean isEnd() {
        return kind == Kind.END;
    }

    /** Returns whether the content has escape sequences, which the lexer does not decode. */
    boolean isObscure() {
        return text.isEmpty() && end > start;
    }

    /** Returns a hash of a name's ASCII characters, which does not depend on the client's encoding. */
    int nameHash() {
        int hash = 0;
        int count = 0;
        for (int i = 0; i < text.length() && count < HASHED_CHARACTERS; i++) {
            if (text.charAt(i) < 0x80) {
                hash = 31 * hash + text.charAt(i);
                count++;
            }
        }
        return hash;
    }
}
