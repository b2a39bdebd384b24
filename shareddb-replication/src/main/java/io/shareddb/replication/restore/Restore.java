package io.shareddb.replication.restore;

import io.shareddb.replication.dump.Account;
import io.shareddb.replication.dump.RowScan;
import io.shareddb.replication.dump.Schema;
import io.shareddb.replication.dump.SchemaObject;
import io.shareddb.replication.dump.Workspace;
import io.shareddb.replication.engine.EngineAccess;
import io.shareddb.replication.engine.EngineException;
import io.shareddb.replication.engine.bulk.BulkConnection;
import io.shareddb.replication.restore.RestoreException.Outcome;
import io.shareddb.replication.scratch.DumpLoader;
import io.shareddb.replication.scratch.ScratchEngine;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Compares the cluster with a scratch engine, or makes it equal. One thread, one use; everything blocks. */
public final class Restore {
    private final RestoreTarget target;
    private final EngineAccess source;
    private final RestoreScope scope;
    private final Workspace workspace;
    private final Schema sourceSchema;
    private Outcome outcome = Outcome.NOT_APPLIED;
    private boolean journaled;

    /**
     * What a restore would change now.
     *
     * @param onlyRows it is one transaction, for which clients wait; otherwise their writes are refused meanwhile
     */
    public record Changes(List<TableChange> tables, List<String> definitions, boolean onlyRows, RestoreChecks checks) {}

    /**
     * What a restore has changed.
     *
     * @param undoSeq the restored tables had their former state at this transaction
     * @param seq they have the source's state at this one
     */
    public record Result(long undoSeq, long seq, List<TableChange> tables, List<String> definitions) {}

    public Restore(RestoreTarget target, ScratchEngine source, RestoreScope scope, Workspace workspace) {
        this.target = target;
        this.source = source.access();
        this.scope = scope;
        this.workspace = workspace;
        this.sourceSchema = Schema.read(this.source.administration(), scope::hasDatabase);
    }

    /** Changes and locks nothing. */
    public Changes preview() throws IOException {
        RestorePlan plan = plan();
        boolean onlyRows = plan.changesOnlyRows();
        try (BulkConnection live = RowScan.prepare(BulkConnection.open(target.engine()));
                BulkConnection rows = RowScan.prepare(BulkConnection.open(source));
                RowPatch patch = new RowPatch(workspace, false)) {
            plan.compareRows(live, rows, patch, workspace);
        }
        return new Changes(plan.tables(), plan.definitions(), onlyRows, checks(plan));
    }

    /**
     * Restores. After a failure the fence tells whether {@link RestoreTarget#recover} is needed.
     *
     * @param lastChance is called before the commit point; nothing cancels the restore after it
     */
    public Result apply(Workspace.Listener lastChance) throws RestoreException {
        try (BulkConnection main = target.openMain();
                BulkConnection rows = RowScan.prepare(BulkConnection.open(source));
                RowPatch patch = new RowPatch(workspace, true)) {
            RestorePlan plan = require(plan());
            return plan.changesOnlyRows()
                    ? applyRows(plan, main, rows, patch, lastChance)
                    : applySteps(plan, main, rows, patch, lastChance);
        } catch (IOException | RuntimeException e) {
            if (journaled) {
                target.fence().unfinished(true);
            }
            throw new RestoreException(outcome, e);
        } finally {
            target.fence().applying(false);
        }
    }

    private Result applyRows(
            RestorePlan plan, BulkConnection main, BulkConnection rows, RowPatch patch, Workspace.Listener lastChance)
            throws IOException {
        long undoSeq = lock(main, plan);
        plan.compareRows(main, rows, patch, workspace);
        patch.apply(main);
        commit(main, lastChance);
        return result(undoSeq, plan);
    }

    private Result applySteps(
            RestorePlan first, BulkConnection main, BulkConnection rows, RowPatch patch, Workspace.Listener lastChance)
            throws IOException {
        RestoreJournal journal = new RestoreJournal(main);
        journal.createUnlessIn(target.engine());
        journaled = true;
        try (BulkConnection second = target.openStaging()) {
            Staging staging = new Staging(second, rows, journal, workspace);
            staging.stage(first); // the longest part, so clients still write
            target.fence().applying(true);
            RestorePlan plan = plan();
            long undoSeq = lock(main, plan);
            plan.compareRows(main, rows, patch, workspace);
            staging.stage(require(plan));
            dropTriggers(plan.triggersInTheWay(), journal);
            patch.apply(main);
            journal.replace(plan.steps(staging, this::adapt));
            commit(main, lastChance);
            main.execute("UNLOCK TABLES");
            List<String> failures = journal.execute(false);
            if (!failures.isEmpty()) {
                outcome = Outcome.INCOMPLETE;
                throw new EngineException(
                        String.join("; ", failures) + "; a rollback to " + undoSeq + " undoes the restore");
            }
            return result(undoSeq, plan);
        }
    }

    /** Waits for open transactions, and returns the last one. */
    private long lock(BulkConnection main, RestorePlan plan) throws IOException {
        workspace.report("waits for open transactions");
        List<String> tables = new ArrayList<>(plan.namesToLock());
        if (journaled) {
            tables.add(RestoreJournal.TABLE);
        }
        if (!tables.isEmpty()) {
            byte[] sql = ("LOCK TABLES " + String.join(" WRITE, ", tables) + " WRITE").getBytes(StandardCharsets.UTF_8);
            main.execute(new ByteArrayInputStream(sql), sql.length, "LOCK TABLES, which waits for open transactions");
        }
        return target.committedSeq().getAsLong();
    }

    private static void dropTriggers(List<SchemaObject> triggers, RestoreJournal journal) throws IOException {
        List<RestoreStep> drops = triggers.stream().map(RestoreStep::drop).toList();
        journal.addUndo(Stream.concat(drops.stream(), triggers.stream().map(RestoreStep::create))
                .toList());
        for (RestoreStep drop : drops) {
            drop.execute(journal.session());
        }
    }

    private void commit(BulkConnection main, Workspace.Listener lastChance) throws IOException {
        lastChance.at("commits");
        outcome = Outcome.UNKNOWN;
        main.execute("COMMIT");
        outcome = Outcome.APPLIED;
    }

    private Result result(long undoSeq, RestorePlan plan) {
        return new Result(undoSeq, target.committedSeq().getAsLong(), plan.tables(), plan.definitions());
    }

    private RestorePlan plan() {
        return new RestorePlan(Schema.read(target.engine().administration(), scope::hasDatabase), sourceSchema, scope);
    }

    private RestorePlan require(RestorePlan plan) {
        List<String> obstacles = checks(plan).obstacles();
        if (!obstacles.isEmpty()) {
            throw new EngineException(String.join(" ", obstacles));
        }
        return plan;
    }

    private RestoreChecks checks(RestorePlan plan) {
        return RestoreChecks.of(
                plan,
                plan.created().stream().map(this::adapt).toList(),
                Account.all(target.engine().administration()),
                target.policy());
    }

    private SchemaObject adapt(SchemaObject object) {
        SchemaObject owned = object.withSql(object.sql()
                .replace(DumpLoader.defaultDefiner().quoted(), target.owner().quoted()));
        return owned.hasUnknownState() ? owned.withState(false) : owned;
    }
}
