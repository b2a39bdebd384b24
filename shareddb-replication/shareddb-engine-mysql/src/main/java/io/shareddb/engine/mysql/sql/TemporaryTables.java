package io.shareddb.engine.mysql.sql;

import io.shareddb.engine.mysql.sql.DefinitionText.Rename;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Tracks which names refer to temporary tables as the statements of a text are read in order. Not thread-safe. */
final class TemporaryTables {
    private final StatementTokens tokens;
    private final Predicate<String> ofSession;
    private final Map<String, Boolean> ofText = new HashMap<>();
    private final Map<String, Boolean> ofBody = new HashMap<>();
    private boolean inBody;

    TemporaryTables(StatementTokens tokens, Predicate<String> ofSession) {
        this.tokens = tokens;
        this.ofSession = ofSession;
    }

    /** Starts a separate scope for a body, because the body may run in any session. */
    void enterBody() {
        inBody = true;
        ofBody.clear();
    }

    void leaveBody() {
        inBody = false;
    }

    /** Records the dropped tables if the statement at {@code at} is a {@code DROP TABLE}. */
    void noteDrop(int at) {
        int table = tokens.is(at + 1, "TEMPORARY") ? at + 2 : at + 1;
        if (tokens.is(at, "DROP") && tokens.is(table, "TABLE")) {
            items(table).forEach(name -> set(name, false));
        }
    }

    /**
     * Records the DDL at {@code head}, and returns whether it creates a temporary table or alters one that the text has
     * created.
     */
    boolean noteDefinition(int head) {
        int table = head;
        while (!tokens.isEnd(table) && !tokens.is(table, "TABLE")) {
            table++;
        }
        if (tokens.is(table - 1, "TEMPORARY")) {
            set(firstName(table), true);
            return true;
        }
        return tokens.is(head, "ALTER") && known().getOrDefault(key(firstName(table)), false);
    }

    /** Records and returns the renames of the {@code RENAME} statement at {@code head}. */
    List<Rename> renames(int head) {
        List<Rename> renames = new ArrayList<>();
        if (!tokens.is(head + 1, "TABLE") && !tokens.is(head + 1, "TABLES")) {
            return renames;
        }
        for (int from : items(head + 1)) {
            int end = tokens.endOfItem(from);
            int to = tokens.isSymbol(end - 2, '.') ? end - 3 : end - 1;
            boolean temporary = known().getOrDefault(key(from), !inBody && ofSession.test(key(from)));
            boolean qualified = tokens.isSymbol(from + 1, '.');
            renames.add(new Rename(
                    tokens.text(from, to - 1),
                    tokens.text(to, end),
                    qualified ? tokens.get(from).text() : "",
                    tokens.get(qualified ? from + 2 : from).text(),
                    temporary));
            if (temporary) {
                set(from, false);
                set(to, true);
            }
        }
        return renames;
    }

    /** Returns the start index of each list item after the keyword {@code TABLE}. */
    private List<Integer> items(int table) {
        List<Integer> items = new ArrayList<>(List.of(firstName(table)));
        for (int at = tokens.endOfItem(items.get(0)); tokens.isSymbol(at, ','); at = tokens.endOfItem(at + 1)) {
            items.add(at + 1);
        }
        return items;
    }

    private int firstName(int table) {
        int at = table + 1;
        while (tokens.is(at, "IF") || tokens.is(at, "NOT") || tokens.is(at, "EXISTS")) {
            at++;
        }
        return at;
    }

    private void set(int name, boolean temporary) {
        known().put(key(name), temporary);
    }

    private Map<String, Boolean> known() {
        return inBody ? ofBody : ofText;
    }

    private String key(int name) {
        return tokens.get(name).upper()
                + (tokens.isSymbol(name + 1, '.') ? "." + tokens.get(name + 2).upper() : "");
    }
}
