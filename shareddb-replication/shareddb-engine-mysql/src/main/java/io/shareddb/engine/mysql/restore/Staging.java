package io.shareddb.engine.mysql.restore;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.backup.TableChecksum;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.engine.mysql.catalog.TableName;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.copy.TableCopy;
import io.shareddb.engine.mysql.dump.Row;
import io.shareddb.engine.mysql.dump.RowScan;
import io.shareddb.engine.mysql.dump.SchemaObject;
import io.shareddb.engine.mysql.dump.SchemaObject.Kind;
import io.shareddb.engine.mysql.dump.StatementBatch;
import io.shareddb.engine.mysql.scratch.WithheldRows;
import io.shareddb.engine.mysql.sql.Quoting;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Creates complete copies of tables in the cluster, which later replace the live tables through a rename. Not
 * thread-safe.
 *
 * <p>Each database gets its own staging database, so that tables and constraints keep their names. Foreign keys are
 * added after the rename.
 */
final class Staging {

    private final BulkConnection session;
    private final BulkConnection source;
    private final WithheldRows withheld;
    private final RestoreJournal journal;
    private final TaskContext taskContext;
    private final Map<String, String> stagingDatabases = new LinkedHashMap<>();
    private final Set<String> createdIds = new HashSet<>();

    /**
     * Creates an empty staging area.
     *
     * @param session a cluster session in autocommit mode; must not be the session that locks the tables
     */
    Staging(
            BulkConnection session,
            BulkConnection source,
            WithheldRows withheld,
            RestoreJournal journal,
            TaskContext taskContext) {
        this.session = session;
        this.source = source;
        this.withheld = withheld;
        this.journal = journal;
        this.taskContext = taskContext;
    }

    /** Copies the tables that {@code diff} creates, skipping those that have already been copied. */
    void stage(RestoreDiff diff) throws IOException {
        for (SchemaObject table : diff.created(Kind.TABLE)) {
            if (diff.isStaged(table) && createdIds.add(table.id())) {
                createSequences(table, diff);
                copy(table, diff.source().tableCopy(table));
            }
        }
    }

    /** Creates the sequences that the column defaults of {@code table} refer to. They must exist before the table. */
    private void createSequences(SchemaObject table, RestoreDiff diff) throws IOException {
        for (SchemaObject sequence : diff.created(Kind.SEQUENCE)) {
            if (table.sql().contains(sequence.quoted())) {
                Stream<SchemaObject> database = diff.created(Kind.DATABASE).stream()
                        .filter(candidate -> candidate.database().equals(sequence.database()));
                for (SchemaObject dependency :
                        Stream.concat(database, Stream.of(sequence)).toList()) {
                    if (diff.live().find(dependency).isEmpty() && createdIds.add(dependency.id())) {
                        // Clients can still write: they may have taken the name, and may add tables to the database.
                        // An aborted restore therefore drops only a sequence that it has certainly created.
                        RestoreStep.create(dependency).execute(session);
                        if (dependency.kind() == Kind.SEQUENCE) {
                            journal.addUndo(List.of(RestoreStep.drop(dependency)));
                        }
                    }
                }
            }
        }
    }

    private void copy(SchemaObject table, TableCopy rows) throws IOException {
        String database = stagingDatabases.get(table.database());
        if (database == null) {
            database = RestoreDatabases.STAGING_PREFIX
                    + UUID.randomUUID().toString().substring(0, 8);
            journal.addUndo(List.of(dropStep(database)));
            session.execute("CREATE DATABASE " + database);
            stagingDatabases.put(table.database(), database);
        }
        new RestoreStep(database, table.settings(), table.definition().sqlWithoutForeignKeys()).execute(session);
        session.execute(Row.SETTINGS);
        TableName name = new TableName(
                database, table.name(), rows.table().type(), rows.table().engine());
        TableCopy copy = new TableCopy(name, rows.size(), rows.columns(), rows.querySuffix());
        Optional<TableChecksum> manifest = withheld.find(table);
        if (manifest.isPresent()) {
            // The statements fill the copy, because the staging database is the default database.
            withheld.replay(
                    table, (sql, length) -> session.execute(sql, length, "rows of " + table.label()), taskContext);
            verifyDigest(table, copy, manifest.get());
            return;
        }
        TableChecksum sourceChecksum = StatementBatch.copy(
                source,
                rows,
                name.quoted(),
                taskContext,
                statement -> session.execute(statement.read(0), statement.size(), "rows of " + table.label()));
        RowPatch.verify(session, copy, sourceChecksum, taskContext);
    }

    /** Compares a copy with the digest that the engine computed of the original table during the backup. */
    private void verifyDigest(SchemaObject table, TableCopy copy, TableChecksum manifest) throws IOException {
        taskContext.report("verifying " + table.database() + "." + table.name());
        TableChecksum.EngineDigest actual = RowScan.engineDigest(session, copy);
        if (!actual.equals(manifest.engine())) {
            throw new EngineException("the restored rows of the " + table.label() + " differ from the manifest: "
                    + actual + " (expected: " + manifest.engine() + ")");
        }
    }

    RestoreStep renameStep(SchemaObject table) {
        return RestoreStep.of("RENAME TABLE " + stagingDatabases.get(table.database()) + "."
                + Quoting.identifier(table.name()) + " TO " + table.quoted());
    }

    static Stream<RestoreStep> foreignKeySteps(SchemaObject table) {
        return table.definition().foreignKeyClauses().stream()
                .map(key -> RestoreStep.create(table.withSql("ALTER TABLE " + table.quoted() + " ADD " + key)));
    }

    List<RestoreStep> cleanupSteps() {
        return stagingDatabases.values().stream().map(Staging::dropStep).toList();
    }

    private static RestoreStep dropStep(String database) {
        return RestoreStep.of("DROP DATABASE IF EXISTS " + database);
    }
}
