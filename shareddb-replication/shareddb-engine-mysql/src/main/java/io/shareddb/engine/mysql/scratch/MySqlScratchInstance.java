package io.shareddb.engine.mysql.scratch;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.backup.ScratchInstance;
import io.shareddb.engine.backup.TableChecksum;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.engine.metadata.MetadataStore;
import io.shareddb.engine.mysql.dump.Account;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import javax.sql.DataSource;

/**
 * Reconstructs an earlier state in a {@link ScratchEngine}, from an SQL dump and the binlog events of the history.
 *
 * @param cluster supplies connections to an engine of the cluster
 */
public record MySqlScratchInstance(ScratchEngine engine, Supplier<DataSource> cluster) implements ScratchInstance {

    @Override
    public Optional<String> load(InputStream dump, boolean trusted, String database, TaskContext taskContext)
            throws IOException {
        DumpLoader loader =
                trusted ? DumpLoader.ofOwnDump(engine) : DumpLoader.ofUpload(engine, new ClusterContext(cluster));
        return loader.load(dump, database, taskContext);
    }

    @Override
    public List<TableChecksum> checksums(TaskContext taskContext) throws IOException {
        return engine.checksums(taskContext);
    }

    @Override
    public void replay(HistoryRange range, TaskContext taskContext, LongConsumer progress) throws IOException {
        Account.listAll(cluster.get()).forEach(engine::addDefiner);
        new LogReplay(range).replayInto(engine, taskContext, progress);
    }

    @Override
    public Credentials openForReading() {
        Credentials account = engine.addAccount("shareddb_reader", "SELECT, SHOW VIEW");
        engine.execute("SET GLOBAL TRANSACTION READ ONLY");
        return account;
    }

    @Override
    public Credentials openAsBranch() {
        Credentials account = engine.addAccount("branch", "ALL");
        engine.execute("DROP DATABASE IF EXISTS " + MetadataStore.DATABASE);
        return account;
    }

    @Override
    public InetSocketAddress address() {
        return new InetSocketAddress(engine.access().host(), engine.access().port());
    }

    @Override
    public boolean isAlive() {
        return engine.isAlive();
    }

    @Override
    public void close() {
        engine.close();
    }
}
