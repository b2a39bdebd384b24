package io.shareddb.proxy.mysql.sql;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Detects the state that a statement of any kind leaves in its engine session. */
final class PinDetector {
    /** Functions whose current or later results depend on the connection. */
    private static final Set<String> CONNECTION_FUNCTIONS = Set.of("CONNECTION_ID", "NEXTVAL", "LASTVAL");

    private static final Set<String> RELEASE_FUNCTIONS = Set.of("RELEASE_LOCK", "RELEASE_ALL_LOCKS");

    private PinDetector() {}

    /** Returns the pins for assigned user variables, named locks, {@code LAST_INSERT_ID(value)} and sequence values. */
    static Set<SessionPin> detect(List<Token> tokens) {
        Set<SessionPin> pins = new HashSet<>(0);
        boolean inIntoList = false; // This is true within the list of INTO @a, @b.
        for (int i = 0; i < tokens.size(); i++) {
            Token token = tokens.get(i);
            boolean variable = token.kind() == Token.Kind.USER_VARIABLE;
            inIntoList = (inIntoList && (variable || token.isSymbol(","))) || token.isWord("INTO");
            boolean assigned =
                    inIntoList || (i + 1 < tokens.size() && tokens.get(i + 1).isSymbol(":="));
            if (variable && assigned) {
                pins.add(SessionPin.ofVariable(token));
            }
            boolean called = i + 2 < tokens.size() && tokens.get(i + 1).isSymbol("(");
            if ((called && CONNECTION_FUNCTIONS.contains(token.text()))
                    || (token.isWord("NEXTVAL") && i > 0 && tokens.get(i - 1).isSymbol("."))
                    || (token.isWord("NEXT")
                            && i + 1 < tokens.size()
                            && tokens.get(i + 1).isWord("VALUE"))) {
                pins.add(new SessionPin(StateKind.ROUTINE, token.text())); // The name marks a built-in function.
            }
            if (called && token.isWord("GET_LOCK")) {
                pins.add(new SessionPin(
                        StateKind.NAMED_LOCK,
                        i + 3 < tokens.size() && tokens.get(i + 3).isSymbol(",") ? lockName(tokens.get(i + 2)) : ""));
            }
            if (called && token.isWord("LAST_INSERT_ID") && !tokens.get(i + 2).isSymbol(")")) {
                pins.add(SessionPin.of(StateKind.INSERT_ID));
            }
        }
        return pins;
    }

    /**
     * Returns the pin that a standalone {@code SELECT RELEASE_LOCK('name')} or {@code SELECT RELEASE_ALL_LOCKS()}
     * removes.
     */
    static Optional<SessionPin> releasedLock(List<Token> tokens) {
        if (tokens.size() < 4 || !RELEASE_FUNCTIONS.contains(tokens.get(1).text())) {
            return Optional.empty();
        }
        boolean releasesAll =
                tokens.get(1).isWord("RELEASE_ALL_LOCKS") && tokens.get(3).isSymbol(")");
        int end = releasesAll ? 4 : 5;
        boolean releasesOne = !releasesAll
                && tokens.size() > 4
                && tokens.get(3).kind() == Token.Kind.STRING
                && tokens.get(4).isSymbol(")");
        boolean standalone = tokens.size() <= end + 1 // At most an alias may follow.
                || (tokens.size() == end + 2 && tokens.get(end).isWord("AS"));
        if (!standalone || !(releasesAll || releasesOne) || !tokens.get(2).isSymbol("(")) {
            return Optional.empty();
        }
        return Optional.of(
                new SessionPin(StateKind.NAMED_LOCK, releasesAll ? SessionPin.ANY_NAME : lockName(tokens.get(3))));
    }

    /**
     * Returns the lock name with its letter case, because some engines distinguish case. Returns an empty string if the
     * name is computed or cannot be used safely in a query.
     */
    private static String lockName(Token token) {
        boolean plain =
                token.kind() == Token.Kind.STRING && token.text().chars().allMatch(PinDetector::isPlain);
        return plain ? token.text() : "";
    }

    private static boolean isPlain(int character) {
        return character >= ' ' && character < 127 && character != '\'' && character != '"' && character != '\\';
    }
}
