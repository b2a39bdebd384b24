package io.shareddb.engine.mysql.sql;

import io.shareddb.engine.mysql.sql.DdlParser.Rename;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Tracks which names refer to temporary tables while the statements of an SQL text are read in order. Not thread-safe.
 */
final class TemporaryTables {
    private final StatementTokens tokens;
    private final Predicate<String> isTemporaryInSession;
    private final Map<String, Boolean> textScope = new HashMap<>();
    private final Map<String, Boolean> bodyScope = new HashMap<>();
    private boolean inBody;

    TemporaryTables(StatementTokens tokens, Predicate<String> isTemporaryInSession) {
        this.tokens = tokens;
        this.isTemporaryInSession = isTemporaryInSession;
    }

    /** Starts a separate scope for the body of a stored program, which may run in any session. */
    void enterBody() {
        inBody = true;
        bodyScope.clear();
    }

    void leaveBody() {
        inBody = false;
    }

    /** Records the dropped tables if the statement at {@code index} is a {@code DROP TABLE}. */
    void recordDrop(int index) {
        int tableKeywordIndex = tokens.is(index + 1, "TEMPORARY") ? index + 2 : index + 1;
        if (tokens.is(index, "DROP") && tokens.is(tableKeywordIndex, "TABLE")) {
            listItemIndexes(tableKeywordIndex).forEach(nameIndex -> setTemporary(nameIndex, false));
        }
    }

    /**
     * Records the DDL at {@code head}, and returns whether it creates a temporary table or alters one that an earlier
     * statement in the same scope created.
     */
    boolean recordDdl(int head) {
        int tableKeywordIndex = head;
        while (!tokens.isEnd(tableKeywordIndex) && !tokens.is(tableKeywordIndex, "TABLE")) {
            tableKeywordIndex++;
        }
        if (tokens.is(tableKeywordIndex - 1, "TEMPORARY")) {
            setTemporary(firstNameIndex(tableKeywordIndex), true);
            return true;
        }
        return tokens.is(head, "ALTER") && currentScope().getOrDefault(key(firstNameIndex(tableKeywordIndex)), false);
    }

    /** Records and returns the renames of the {@code RENAME} statement at {@code head}. */
    List<Rename> recordRenames(int head) {
        List<Rename> renames = new ArrayList<>();
        if (!tokens.is(head + 1, "TABLE") && !tokens.is(head + 1, "TABLES")) {
            return renames;
        }
        for (int from : listItemIndexes(head + 1)) {
            int end = tokens.endOfItem(from);
            int to = tokens.isSymbol(end - 2, '.') ? end - 3 : end - 1;
            boolean temporary = currentScope().getOrDefault(key(from), !inBody && isTemporaryInSession.test(key(from)));
            boolean qualified = tokens.isSymbol(from + 1, '.');
            renames.add(new Rename(
                    tokens.text(from, to - 1),
                    tokens.text(to, end),
                    qualified ? tokens.get(from).text() : "",
                    tokens.get(qualified ? from + 2 : from).text(),
                    temporary));
            if (temporary) {
                setTemporary(from, false);
                setTemporary(to, true);
            }
        }
        return renames;
    }

    /** Returns the start index of each list item after the keyword {@code TABLE}. */
    private List<Integer> listItemIndexes(int tableKeywordIndex) {
        List<Integer> indexes = new ArrayList<>(List.of(firstNameIndex(tableKeywordIndex)));
        for (int index = tokens.endOfItem(indexes.get(0));
                tokens.isSymbol(index, ',');
                index = tokens.endOfItem(index + 1)) {
            indexes.add(index + 1);
        }
        return indexes;
    }

    private int firstNameIndex(int tableKeywordIndex) {
        int index = tableKeywordIndex + 1;
        while (tokens.is(index, "IF") || tokens.is(index, "NOT") || tokens.is(index, "EXISTS")) {
            index++;
        }
        return index;
    }

    private void setTemporary(int nameIndex, boolean temporary) {
        currentScope().put(key(nameIndex), temporary);
    }

    private Map<String, Boolean> currentScope() {
        return inBody ? bodyScope : textScope;
    }

    private String key(int nameIndex) {
        return tokens.get(nameIndex).upper()
                + (tokens.isSymbol(nameIndex + 1, '.')
                        ? "." + tokens.get(nameIndex + 2).upper()
                        : "");
    }
}
