package io.shareddb.engine.mysql.author;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * The beginning of a logged statement, which says what the statement does and to which object.
 *
 * @param verb the first keyword in upper case, after any {@code SET STATEMENT}
 * @param kind the type of the object in upper case, such as {@code TABLE}; empty if it is unknown
 * @param objects the object. A trigger is followed by its table, and an event by its new name. A maintenance statement
 *     has all its tables. Empty if the names are unreadable.
 * @param definer the user name in the {@code DEFINER} clause; empty if there is none
 * @param settings the variables, in lower case, to which {@code SET STATEMENT} gives a value of one word
 * @param end the offset after the last object
 */
record DdlHead(
        Form form,
        String verb,
        String kind,
        List<ObjectName> objects,
        String definer,
        Map<String, String> settings,
        int end) {
    private static final Set<String> TABLE_KINDS = Set.of("TABLE", "INDEX");
    private static final Set<String> BUILDING_VERBS = Set.of("CREATE", "ALTER", "TRUNCATE", "OPTIMIZE");

    /** The way in which a statement is limited to the rights of its author. */
    enum Form {
        /** A statement that a procedure can contain, so that the engine checks the privileges. */
        DEFINITION,
        /**
         * DDL for a routine, a trigger or an event, the maintenance of tables, or {@code ALTER DATABASE}. A procedure
         * cannot contain the former, and cannot be dropped from a read-only database. These statements run no stored
         * code, and change only the objects of their head.
         */
        NAMED_OBJECTS,
        /**
         * Any other statement. It controls a transaction, needs an administrator's privilege, or is a text that the
         * engine has written for a change of the author's own account.
         */
        OTHER,
        /** A text in which no statement was found. */
        UNREADABLE
    }

    /** The name of an object. The database is empty if the text does not qualify the name. */
    record ObjectName(String database, String name) {
        String databaseOr(String defaultDatabase) {
            return database.isEmpty() ? defaultDatabase : database;
        }
    }

    DdlHead {
        objects = List.copyOf(objects);
        settings = Map.copyOf(settings);
    }

    boolean is(String expectedVerb, String expectedKind) {
        return verb.equals(expectedVerb) && kind.equals(expectedKind);
    }

    boolean changesPrivileges() {
        return verb.equals("GRANT") || verb.equals("REVOKE");
    }

    boolean definesView() {
        return is("CREATE", "VIEW") || is("ALTER", "VIEW");
    }

    /**
     * Returns whether {@code sent} can be the statement that was logged with this head. The engine rewrites some
     * texts, and converts the names in its process list.
     */
    boolean resembles(DdlHead sent) {
        return sent.is(verb, kind) && sent.asciiName().equals(asciiName());
    }

    private String asciiName() {
        return objects.isEmpty()
                ? ""
                : objects.getFirst().name().replaceAll("\\P{ASCII}", "").toLowerCase(Locale.ROOT);
    }

    /** Returns whether the statement may create or rebuild a table, which depends on session variables. */
    boolean buildsTable() {
        return TABLE_KINDS.contains(kind) && (BUILDING_VERBS.contains(verb) || is("DROP", "INDEX"));
    }
}
