package io.shareddb.engine.mysql.restore;

import io.shareddb.engine.Engine;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.backup.RestoreEngine;
import io.shareddb.engine.backup.ScratchInstance;
import io.shareddb.engine.backup.TableChecksum;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.engine.mysql.admin.TableNameCase;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.dump.Schema;
import io.shareddb.engine.mysql.dump.SchemaObject;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.flavor.MySqlProcess;
import io.shareddb.engine.mysql.managed.SnapshotFiles;
import io.shareddb.engine.mysql.scratch.DumpLoader;
import io.shareddb.engine.mysql.scratch.MySqlScratchInstance;
import io.shareddb.engine.mysql.scratch.ScratchEngine;
import io.shareddb.engine.mysql.scratch.TableSelector;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Restores earlier states of MariaDB and MySQL. Thread-safe; methods block. */
public record MySqlRestoreEngine(Cluster cluster) implements RestoreEngine {

    /** Returns whether an engine that is about to become the leader may hold an interrupted restore. */
    public static boolean hasUnfinishedRestore(EngineAccess engine) {
        try {
            return RestoreJournal.hasSteps(engine);
        } catch (EngineException e) {
            return true; // The promotion continues. Recovery retries and reports the error.
        }
    }

    /**
     * Withholds the rows of the tables that the restore either ignores or replaces as a whole. A restore of only tables
     * omits all other tables.
     */
    @Override
    public List<TableChecksum> loadSource(
            ScratchInstance source,
            InputStream dump,
            List<TableChecksum> manifest,
            List<String> only,
            TaskContext taskContext)
            throws IOException {
        BufferedInputStream in = new BufferedInputStream(dump);
        if (SnapshotFiles.isSnapshot(in)) { // A snapshot can only be loaded as a whole.
            return RestoreEngine.super.loadSource(source, in, manifest, only, taskContext);
        }
        ScratchEngine engine = ((MySqlScratchInstance) source).engine();
        RestoreScope scope = scope(only, true);
        Schema live = Schema.read(target().engine().administration(), scope::includesDatabase, scope::includesTable);
        // The restore must check stored columns, because the cluster computes them again.
        Predicate<SchemaObject> withhold = table -> !scope.includes(table)
                || (live.find(table).filter(table::hasSameDdl).isEmpty()
                        && !table.sql().contains(" STORED"));
        // A view may need any table.
        boolean onlyTables = manifest.stream()
                .map(table -> table.database() + "." + table.name())
                .collect(Collectors.toSet())
                .containsAll(scope.only());
        TableSelector selector = new TableSelector(object -> !onlyTables || scope.includes(object));
        var _ = DumpLoader.withholding(engine, manifest, selector, withhold).load(in, "", taskContext);
        return manifest.stream()
                .filter(table ->
                        !engine.withheldRows().contains(table) && !selector.hasOmitted(table.database(), table.name()))
                .toList();
    }

    @Override
    public Plan planRestore(ScratchInstance source, List<String> only, boolean exact, TaskContext taskContext) {
        return new Restore(target(), ((MySqlScratchInstance) source).engine(), scope(only, exact), taskContext);
    }

    @Override
    public Plan planRollback(long seq, List<String> only, TaskContext taskContext) {
        return new LogRollback(target(), seq, scope(only, true), taskContext);
    }

    @Override
    public List<String> recover() throws IOException {
        return target().recover();
    }

    /** Spells the selected names as the engine stores them. */
    private RestoreScope scope(List<String> only, boolean exact) {
        if (only.isEmpty() || !storesLowerCase()) {
            return new RestoreScope(only, exact);
        }
        return new RestoreScope(
                only.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList(), exact);
    }

    private boolean storesLowerCase() {
        try (AdminSession session = AdminSession.open(target().engine().administration(), Engine.READ_TIMEOUT)) {
            return TableNameCase.read(session).equals(TableNameCase.LOWER);
        }
    }

    private RestoreTarget target() {
        MySqlProcess engine = MySqlProcess.of(cluster.engine().get());
        return new RestoreTarget(engine.access(), engine.flavor().statements(), cluster);
    }
}
