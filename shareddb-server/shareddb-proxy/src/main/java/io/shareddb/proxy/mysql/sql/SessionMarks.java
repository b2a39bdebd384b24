package io.shareddb.proxy.mysql.sql;

import io.shareddb.proxy.mysql.sql.SessionPin.Reason;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Detects the state that a statement of any kind leaves in its engine session. */
final class SessionMarks {
    /** Functions whose current or later results depend on the connection. */
    private static final Set<String> OF_CONNECTION = Set.of("CONNECTION_ID", "NEXTVAL", "LASTVAL");

    private static final Set<String> READ_LOCKS = Set.of("RELEASE_LOCK", "RELEASE_ALL_LOCKS");

    private SessionMarks() {}

    /** Returns the pins for assigned user variables, named locks, {@code LAST_INSERT_ID(value)} and sequence values. */
    static Set<SessionPin> of(List<Token> tokens) {
        Set<SessionPin> marks = new HashSet<>(0);
        boolean into = false; // This is true within the list of INTO @a, @b.
        for (int i = 0; i < tokens.size(); i++) {
            Token token = tokens.get(i);
            boolean variable = token.kind() == Token.Kind.USER_VARIABLE;
            into = (into && (variable || token.isSymbol(","))) || token.isWord("INTO");
            boolean assigned =
                    into || (i + 1 < tokens.size() && tokens.get(i + 1).isSymbol(":="));
            if (variable && assigned) {
                marks.add(SessionPin.of(Reason.USER_VARIABLE));
            }
            boolean called = i + 2 < tokens.size() && tokens.get(i + 1).isSymbol("(");
            if ((called && OF_CONNECTION.contains(token.text()))
                    || (token.isWord("NEXTVAL") && i > 0 && tokens.get(i - 1).isSymbol("."))
                    || (token.isWord("NEXT")
                            && i + 1 < tokens.size()
                            && tokens.get(i + 1).isWord("VALUE"))) {
                marks.add(SessionPin.of(Reason.ROUTINE));
            }
            if (called && token.isWord("GET_LOCK")) {
                marks.add(new SessionPin(
                        Reason.NAMED_LOCK,
                        i + 3 < tokens.size() && tokens.get(i + 3).isSymbol(",") ? literal(tokens.get(i + 2)) : ""));
            }
            if (called && token.isWord("LAST_INSERT_ID") && !tokens.get(i + 2).isSymbol(")")) {
                marks.add(SessionPin.of(Reason.INSERT_ID));
            }
        }
        return marks;
    }

    /**
     * Returns the pin that a standalone {@code SELECT RELEASE_LOCK('name')} or {@code SELECT RELEASE_ALL_LOCKS()}
     * removes.
     */
    static Optional<SessionPin> released(List<Token> tokens) {
        if (tokens.size() < 4 || !READ_LOCKS.contains(tokens.get(1).text())) {
            return Optional.empty();
        }
        boolean all = tokens.get(1).isWord("RELEASE_ALL_LOCKS") && tokens.get(3).isSymbol(")");
        int end = all ? 4 : 5;
        boolean one = !all
                && tokens.size() > 4
                && tokens.get(3).kind() == Token.Kind.STRING
                && tokens.get(4).isSymbol(")");
        boolean alone = tokens.size() <= end + 1 // At most an alias may follow.
                || (tokens.size() == end + 2 && tokens.get(end).isWord("AS"));
        if (!alone || !(all || one) || !tokens.get(2).isSymbol("(")) {
            return Optional.empty();
        }
        return Optional.of(new SessionPin(Reason.NAMED_LOCK, all ? SessionPin.ALL : literal(tokens.get(3))));
    }

    /**
     * Returns the lock name with its letter case, because some engines distinguish case. Returns an empty string if the
     * name is computed or cannot be used safely in a query.
     */
    private static String literal(Token token) {
        boolean plain =
                token.kind() == Token.Kind.STRING && token.text().chars().allMatch(SessionMarks::isPlain);
        return plain ? token.text() : "";
    }

    private static boolean isPlain(int letter) {
        return letter >= ' ' && letter < 127 && letter != '\'' && letter != '"' && letter != '\\';
    }
}
