package io.shareddb.engine.mysql.restore;

import io.shareddb.engine.backup.RestoreEngine;
import io.shareddb.engine.backup.RestoreEngine.RestorePreview;
import io.shareddb.engine.backup.RestoreEngine.RestoreResult;
import io.shareddb.engine.backup.RestoreException;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.engine.mysql.admin.GlobalVariables;
import io.shareddb.engine.mysql.catalog.TableName;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.copy.CopyChecks;
import io.shareddb.engine.mysql.dump.Account;
import io.shareddb.engine.mysql.dump.RowScan;
import io.shareddb.engine.mysql.dump.Schema;
import io.shareddb.engine.mysql.dump.SchemaObject;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.scratch.BorrowedTables;
import io.shareddb.engine.mysql.scratch.DumpLoader;
import io.shareddb.engine.mysql.scratch.ScratchEngine;
import io.shareddb.engine.mysql.scratch.WithheldRows;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;

/**
 * Compares the cluster's data with a scratch engine, or restores it to that engine's state. All methods block. An
 * instance is single-use and not thread-safe.
 */
final class Restore implements RestoreEngine.Plan {
    private final RestoreTarget target;
    private final EngineAccess source;
    private final WithheldRows withheld;
    private final BorrowedTables borrowed;
    private final RestoreScope scope;
    private final TaskContext taskContext;
    private final Schema sourceSchema;
    private final List<Account> accounts;

    Restore(RestoreTarget target, ScratchEngine source, RestoreScope scope, TaskContext taskContext) {
        this.target = target;
        this.source = source.access();
        this.withheld = source.withheldRows();
        this.borrowed = source.borrowedTables();
        this.scope = scope;
        this.accounts = Account.listAll(target.engine().administration());
        this.taskContext = taskContext;
        this.sourceSchema = Schema.read(this.source.administration(), scope::includesDatabase);
    }

    @Override
    public RestorePreview preview() throws IOException {
        RestoreDiff diff = compareSchemas();
        boolean onlyRows = diff.changesOnlyRows();
        try (BulkConnection live = RowScan.prepare(BulkConnection.open(target.engine()));
                BulkConnection sourceRows = openSource();
                RowPatch patch = new RowPatch(taskContext, false)) {
            compareRows(diff, live, sourceRows, patch);
        }
        return checks(diff).toPreview(diff.tables(), diff.schemaChanges(), onlyRows);
    }

    @Override
    public RestoreResult apply(TaskContext.Listener beforeCommit) throws RestoreException {
        return RestoreTransaction.run(target, taskContext, beforeCommit, transaction -> {
            try (BulkConnection sourceRows = openSource();
                    RowPatch patch = new RowPatch(taskContext, true)) {
                try (AdminSession admin = AdminSession.open(target.engine().administration())) {
                    // The locks of a prepared transaction would outlast the fence.
                    CopyChecks.startBetweenXaTransactions(admin, CopyChecks::refuse, () -> true);
                }
                RestoreDiff diff = validate(compareSchemas());
                if (!diff.changesOnlyRows()) {
                    return applySteps(diff, transaction, sourceRows, patch);
                }
                transaction.lock(diff);
                compareRows(diff, transaction.session(), sourceRows, patch);
                checks(diff).throwIfBlocked();
                patch.apply(transaction.session());
                return transaction.commit(List.of(), diff.tables(), List.of(), List.of());
            }
        });
    }

    private RestoreResult applySteps(
            RestoreDiff initialPlan, RestoreTransaction transaction, BulkConnection sourceRows, RowPatch patch)
            throws IOException {
        try (BulkConnection stagingSession = target.openStagingSession()) {
            Staging staging =
                    new Staging(stagingSession, sourceRows, withheld, transaction.beginJournal(), taskContext);
            staging.stage(initialPlan); // the longest phase, so it runs while clients can still write
            transaction.closeFence();
            RestoreDiff diff = compareSchemas();
            transaction.lock(diff);
            compareRows(diff, transaction.session(), sourceRows, patch);
            staging.stage(validate(diff));
            transaction.dropTriggers(diff.triggersToDrop());
            patch.apply(transaction.session());
            return transaction.commit(diff.steps(staging, this::adapt), diff.tables(), diff.schemaChanges(), List.of());
        }
    }

    /** Opens a session that computes stored columns as the cluster will when it receives the rows. */
    private BulkConnection openSource() throws IOException {
        try (AdminSession cluster = AdminSession.open(target.engine().administration());
                AdminSession scratch = AdminSession.open(source.administration())) {
            GlobalVariables.setComputing(scratch, GlobalVariables.forReplay(cluster));
        }
        return RowScan.prepare(BulkConnection.open(source));
    }

    private void compareRows(RestoreDiff diff, BulkConnection liveRows, BulkConnection sourceRows, RowPatch patch)
            throws IOException {
        borrowed.verify(
                diff.live(),
                table -> scope.includes(table) && sourceSchema.find(table).isPresent(),
                liveRows,
                taskContext);
        diff.compareRows(liveRows, sourceRows, patch, taskContext);
    }

    private RestoreDiff compareSchemas() {
        // An upload may have borrowed any table.
        Predicate<TableName> copied = table -> !scope.exact() || scope.includesTable(table);
        return new RestoreDiff(
                Schema.read(target.engine().administration(), scope::includesDatabase, copied),
                sourceSchema,
                scope,
                withheld::find);
    }

    private RestoreDiff validate(RestoreDiff diff) {
        checks(diff).throwIfBlocked();
        return diff;
    }

    private RestoreChecks checks(RestoreDiff diff) {
        return RestoreChecks.of(diff, diff.created().stream().map(this::adapt).toList(), accounts, target.policy());
    }

    /**
     * Returns the object as it is created on the cluster: with a substitute for a missing definer, and disabled if its
     * state is unknown.
     */
    private SchemaObject adapt(SchemaObject object) {
        SchemaObject owned = Account.definerOf(object.sql())
                .filter(definer -> !scope.exact() && !accounts.contains(definer))
                .map(definer -> object.withSql(object.sql()
                        .replace(definer.quoted(), substituteDefiner(definer).quoted())))
                .orElse(object);
        return owned.hasUnknownState() ? owned.withState(false) : owned;
    }

    /**
     * Returns the replacement for a missing definer. Most dumps name {@code root@localhost}, but creating that account
     * would shadow {@code root@%} for local clients.
     */
    private Account substituteDefiner(Account missing) {
        return missing.equals(DumpLoader.defaultDefiner()) ? target.owner() : new Account(missing.user(), "%");
    }
}
