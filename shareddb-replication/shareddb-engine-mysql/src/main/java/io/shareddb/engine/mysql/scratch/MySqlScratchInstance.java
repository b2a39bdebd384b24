package io.shareddb.engine.mysql.scratch;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.backup.DumpException;
import io.shareddb.engine.backup.ScratchInstance;
import io.shareddb.engine.backup.TableChecksum;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.engine.metadata.MetadataStore;
import io.shareddb.engine.mysql.admin.GlobalVariables;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.dump.Account;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.managed.SnapshotFiles;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Reconstructs an earlier state in a {@link ScratchEngine}, from a backup and the binlog events of the history.
 *
 * @param cluster supplies an engine of the cluster
 */
public record MySqlScratchInstance(ScratchEngine engine, Supplier<EngineAccess> cluster) implements ScratchInstance {

    @Override
    public Optional<String> load(InputStream dump, boolean trusted, String database, TaskContext taskContext)
            throws IOException {
        BufferedInputStream in = new BufferedInputStream(dump);
        if (SnapshotFiles.isSnapshot(in)) {
            loadSnapshot(in, trusted, taskContext);
            return Optional.empty();
        }
        DumpLoader loader =
                trusted ? DumpLoader.ofOwnDump(engine) : DumpLoader.ofUpload(engine, new ClusterContext(cluster));
        return loader.load(in, database, taskContext);
    }

    private void loadSnapshot(BufferedInputStream snapshot, boolean trusted, TaskContext taskContext)
            throws IOException {
        if (!trusted) { // An engine trusts its data files, so they could run code on this node.
            throw new DumpException("the file is a snapshot (expected: an SQL dump; a snapshot needs REBUILD_FROM)");
        }
        try {
            engine.loadSnapshot(snapshot, taskContext);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the operation was cancelled");
        }
    }

    @Override
    public List<TableChecksum> checksums(TaskContext taskContext) throws IOException {
        return engine.checksums(taskContext);
    }

    @Override
    public void replay(HistoryRange range, TaskContext taskContext, LongConsumer progress) throws IOException {
        engine.addDefiners(Account.listAll(cluster.get().administration()));
        try (AdminSession live = AdminSession.open(cluster.get().administration());
                AdminSession scratch = AdminSession.open(engine.access().administration())) {
            // A snapshot records only the variables that clients had changed, and an empty engine has none.
            GlobalVariables.recordMissingForReplay(scratch, GlobalVariables.initialForReplay(live));
        }
        new LogReplay(range).replayInto(engine, cluster.get(), taskContext, progress);
    }

    @Override
    public Credentials openForReading() {
        Credentials account = engine.addAccount("shareddb_reader", "SELECT, SHOW VIEW");
        adoptSettings();
        engine.execute("SET GLOBAL TRANSACTION READ ONLY");
        return account;
    }

    @Override
    public Credentials openAsBranch() {
        Credentials account = engine.addAccount("branch", "ALL");
        engine.confineDefiners(DefinerScopes.read(
                cluster.get().administration(), engine.access().administration()));
        engine.execute("DROP DATABASE IF EXISTS " + MetadataStore.DATABASE);
        adoptSettings();
        return account;
    }

    /** Makes queries give the same results as on the cluster, for example in its time zone. */
    private void adoptSettings() {
        new ClusterContext(cluster).settingsSql("GLOBAL", engine).forEach(engine::execute);
    }

    @Override
    public InetSocketAddress address() {
        return new InetSocketAddress(engine.access().host(), engine.access().port());
    }

    @Override
    public boolean isAlive() {
        return engine.isAlive() && !engine.borrowedTables().isOutdated();
    }

    @Override
    public void close() {
        engine.close();
    }
}
