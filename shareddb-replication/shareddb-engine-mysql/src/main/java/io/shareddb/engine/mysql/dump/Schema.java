package io.shareddb.engine.mysql.dump;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.admin.Content;
import io.shareddb.engine.mysql.admin.StopwordSetting;
import io.shareddb.engine.mysql.catalog.Catalog;
import io.shareddb.engine.mysql.catalog.Catalog.Program;
import io.shareddb.engine.mysql.catalog.ExactColumns;
import io.shareddb.engine.mysql.catalog.Placeholders;
import io.shareddb.engine.mysql.catalog.ShowCreateReader;
import io.shareddb.engine.mysql.catalog.ShowCreateReader.Definition;
import io.shareddb.engine.mysql.catalog.TableName;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.copy.SequenceValue;
import io.shareddb.engine.mysql.copy.TableCopy;
import io.shareddb.engine.mysql.dump.SchemaObject.Kind;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.engine.snapshot.TableSize;
import io.shareddb.protocol.capability.CharacterSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import javax.sql.DataSource;

/** The DDL of an engine's databases, excluding the system databases. Immutable once it is read. */
public final class Schema {
    /** The session settings for statements that have no settings of their own. */
    public static final String SETTINGS = "SET NAMES utf8mb4, time_zone='+00:00', sql_mode='NO_ENGINE_SUBSTITUTION'";

    /**
     * Marks a view in a scratch engine that is only a placeholder for a table of the cluster. A schema omits such
     * views, so clients must not know the marker.
     */
    public static final String PLACEHOLDER_MARKER =
            "shareddb_" + UUID.randomUUID().toString().replace("-", "");

    /**
     * Matches the directory options, which are removed because a copy of a table must not use the files of the
     * original.
     */
    private static final Pattern DIRECTORY_OPTION =
            Pattern.compile(" (DATA|INDEX) DIRECTORY ?= ?'/[^'\\\\]*'(?!')" + Quoting.OR_QUOTED);

    /** The memory limit of one schema. A restore holds three schemas at once. */
    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 8;

    private static final int OBJECT_OVERHEAD_BYTES = 500;

    private long reservedBytes;
    private final Map<String, SchemaObject> objects = new LinkedHashMap<>();
    private final Map<String, TableCopy> tables = new LinkedHashMap<>();
    private final Map<String, SchemaObject> printedTables = new HashMap<>(); // Comparable without a table lock.
    private final Map<String, SequenceValue> sequences = new HashMap<>();

    private final Purpose purpose;
    private final Predicate<TableName> copied;

    private enum Purpose {
        BACKUP,
        RESTORE,
        IMPORT
    }

    private Schema(Purpose purpose, Predicate<TableName> copied) {
        this.purpose = purpose;
        this.copied = copied;
    }

    /** Reads all databases, with a placeholder for each table that the engine prints ambiguously. Blocks. */
    public static Schema readForBackup(DataSource engine) {
        return read(new Schema(Purpose.BACKUP, table -> true), engine, database -> true, table -> true);
    }

    /** Reads the databases that {@code databaseFilter} accepts. Blocks. */
    public static Schema read(DataSource engine, Predicate<String> databaseFilter) {
        return read(engine, databaseFilter, table -> true);
    }

    /**
     * Reads the databases that {@code databaseFilter} accepts, but only the printed definition of a table that is not
     * {@code copied}. That text shows its foreign keys, and takes a fraction of the time. Blocks.
     */
    public static Schema read(DataSource engine, Predicate<String> databaseFilter, Predicate<TableName> copied) {
        return read(new Schema(Purpose.RESTORE, copied), engine, databaseFilter, table -> true);
    }

    /**
     * Reads only those tables, views and sequences of the databases that {@code tableFilter} accepts. Omits the
     * {@link StopwordSetting} of tables, because reading it would change a global variable of a foreign server.
     */
    public static Schema readForImport(
            DataSource engine, Predicate<String> databaseFilter, Predicate<TableName> tableFilter) {
        return read(new Schema(Purpose.IMPORT, table -> true), engine, databaseFilter, tableFilter);
    }

    private static Schema read(
            Schema schema, DataSource engine, Predicate<String> databaseFilter, Predicate<TableName> tableFilter) {
        try (AdminSession session = AdminSession.open(engine)) {
            prepare(session);
            Catalog<RuntimeException> catalog = Catalog.of(session);
            List<String> databases =
                    catalog.databases().stream().filter(databaseFilter).toList();
            databases.forEach(database -> schema.add(readObject(session, Kind.DATABASE, database, "", "")));
            schema.addTables(session, tableFilter.and(table -> databaseFilter.test(table.database())));
            schema.addPrograms(session, databases, catalog.routines());
            schema.addPrograms(session, databases, catalog.triggers());
            schema.addPrograms(session, databases, catalog.events());
            return schema;
        }
    }

    private static void prepare(AdminSession session) {
        session.discardOnClose();
        session.execute("SET sql_mode='', time_zone='+00:00', sql_quote_show_create=1, lock_wait_timeout=30"
                + " /*!80000 , information_schema_stats_expiry=0 */");
    }

    /**
     * Returns whether the given tables of this schema still have the same DDL and triggers on the engine. Does not wait
     * for table locks.
     */
    public boolean isCurrent(DataSource engine, List<SchemaObject> checkedTables) {
        try (AdminSession session = AdminSession.open(engine)) {
            prepare(session);
            return checkedTables.stream()
                    .allMatch(table -> printedTables
                                    .getOrDefault(table.id(), table)
                                    .hasSameDdl(readObject(
                                            session,
                                            Kind.TABLE,
                                            tableCopy(table).table()))
                            && triggers(table).size()
                                    == Catalog.of(session)
                                            .triggers(table.database(), table.name())
                                            .size());
        }
    }

    /** Returns the triggers of the table with the same name as {@code table}, in firing order. */
    public List<SchemaObject> triggers(SchemaObject table) {
        return objects(Kind.TRIGGER).stream()
                .filter(trigger -> trigger.database().equals(table.database())
                        && trigger.table().equals(table.name()))
                .toList();
    }

    /** Returns all objects, in an order in which they can be created. */
    public List<SchemaObject> objects() {
        return objects.values().stream()
                .sorted(Comparator.comparing(SchemaObject::kind))
                .toList();
    }

    public List<SchemaObject> objects(Kind kind) {
        return objects.values().stream().filter(object -> object.kind() == kind).toList();
    }

    /** Returns the object of this schema that has the kind and name of {@code other}. */
    public Optional<SchemaObject> find(SchemaObject other) {
        return Optional.ofNullable(objects.get(other.id()));
    }

    /** Describes how to read the rows of a table of this schema. */
    public TableCopy tableCopy(SchemaObject table) {
        return Objects.requireNonNull(tables.get(table.id()));
    }

    /** Returns the current value of a sequence of this schema. */
    public SequenceValue sequenceValue(SchemaObject sequence) {
        return Objects.requireNonNull(sequences.get(sequence.id()));
    }

    private void add(SchemaObject object) {
        reserve(object.sql().length() + OBJECT_OVERHEAD_BYTES);
        objects.put(object.id(), object);
    }

    private void reserve(long additionalBytes) {
        reservedBytes += additionalBytes;
        if (reservedBytes > MAX_BYTES) {
            throw new EngineException("the definitions take more than " + (MAX_BYTES >> 20)
                    + " MB (expected: at most an eighth of the operator's heap)");
        }
    }

    private void addTables(AdminSession session, Predicate<TableName> filter) {
        Map<String, TableSize> sizes = Content.sizes(session);
        List<SchemaObject> views = new ArrayList<>();
        for (TableName table : Catalog.of(session).tables()) {
            if (!filter.test(table)) {
                continue;
            }
            switch (table.type()) {
                case "VIEW" -> {
                    SchemaObject view = readView(session, table);
                    reserve(view.sql().length());
                    if (!view.sql().contains(PLACEHOLDER_MARKER)) {
                        views.add(view);
                    }
                }
                case "SEQUENCE" -> addSequence(session, readObject(session, Kind.SEQUENCE, table));
                default -> {
                    SchemaObject object = readTable(session, table);
                    if (!copied.test(table)) {
                        add(object);
                        continue;
                    }
                    printedTables.put(object.id(), object);
                    if (purpose != Purpose.IMPORT && StopwordSetting.appliesTo(table, object.sql())) {
                        object = object.withSettings(
                                StopwordSetting.read(session, table).sql());
                    }
                    add(object.withSql(ExactColumns.correct(session, table.quoted(), object.sql())));
                    tables.put(object.id(), TableCopy.of(session, table, sizes, ""));
                }
            }
        }
        while (!views.isEmpty()) {
            addView(views.get(0), views);
        }
    }

    /** Adds a view after the views that it depends on. The engine shows all names in qualified form. */
    private void addView(SchemaObject view, List<SchemaObject> remaining) {
        if (remaining.remove(view)) {
            remaining.stream()
                    .filter(dependency -> view.sql().contains(dependency.quoted()))
                    .toList()
                    .forEach(used -> addView(used, remaining));
            objects.put(view.id(), view);
        }
    }

    private SchemaObject readTable(AdminSession session, TableName table) {
        try {
            return readObject(session, Kind.TABLE, table);
        } catch (ShowCreateReader.AmbiguousTableException e) {
            if (purpose != Purpose.BACKUP) {
                throw e;
            }
            String sql = Placeholders.table(session, table);
            return new SchemaObject(Kind.TABLE, table.database(), table.name(), table.name(), SETTINGS, sql);
        }
    }

    private static SchemaObject readView(AdminSession session, TableName view) {
        if (ShowCreateReader.isBroken(session, view)) {

            return new SchemaObject(
                    Kind.VIEW, view.database(), view.name(), view.name(), SETTINGS, Placeholders.view(view));
        }
        return readObject(session, Kind.VIEW, view);
    }

    private void addSequence(AdminSession session, SchemaObject sequence) {
        add(sequence);
        sequences.put(sequence.id(), SequenceValue.read(session, sequence.quoted()));
    }

    private void addPrograms(AdminSession session, List<String> databases, List<Program> programs) {
        for (Program program : programs) {
            if (databases.contains(program.database())) {
                Kind kind = Kind.valueOf(program.kind().replace(' ', '_'));
                add(readObject(session, kind, program.database(), program.name(), program.table()));
            }
        }
    }

    private static SchemaObject readObject(AdminSession session, Kind kind, TableName table) {
        return readObject(session, kind, table.database(), table.name(), table.name());
    }

    private static SchemaObject readObject(
            AdminSession session, Kind kind, String database, String name, String table) {
        SchemaObject nameOnly = new SchemaObject(kind, database, name, table, "", "");
        Definition definition = ShowCreateReader.definition(session, kind.keyword(), nameOnly.quoted());
        String sql = kind == Kind.TABLE
                ? DIRECTORY_OPTION.matcher(definition.sql()).replaceAll(found -> found.group(1) == null ? "$0" : "")
                : definition.sql();
        return new SchemaObject(kind, database, name, table, settings(definition, nameOnly.id() + sql), sql);
    }

    /**
     * Returns the session settings of an object. Keeps the original character set if {@link ProgramCharsets} can encode
     * {@code text} in it.
     */
    private static String settings(Definition definition, String text) {
        String charset = definition.charset();
        if (charset.isEmpty()) {
            return SETTINGS;
        }
        boolean encodable = CharacterSet.named(charset).encode(text).isPresent();
        String zone = definition.timeZone();
        return "SET character_set_client=" + Quoting.string(encodable ? charset : "utf8mb4")
                + ", collation_connection=" + Quoting.string(definition.collation())
                + ", time_zone=" + Quoting.string(zone.isEmpty() ? "+00:00" : zone)
                + ", sql_mode=" + Quoting.string(definition.sqlMode());
    }
}
