package io.shareddb.engine.mysql.history;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.history.changes.ChangeDecoder;
import io.shareddb.engine.history.changes.ChangeStream;
import io.shareddb.engine.history.changes.RowChange;
import io.shareddb.engine.history.changes.TransactionOverview;
import io.shareddb.engine.mysql.admin.TableNameCase;
import io.shareddb.engine.mysql.catalog.TableName;
import io.shareddb.engine.mysql.changes.BinlogChangeStream;
import io.shareddb.engine.mysql.flavor.MySqlProcess;
import io.shareddb.log.history.TransactionRecord;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** Decodes the transactions of MariaDB and MySQL. A node needs one instance. Thread-safe. */
public final class BinlogDecoder implements ChangeDecoder {
    private final Semaphore largeEventPermit = new Semaphore(1, true);
    private final Optional<MySqlProcess> engine;

    /** @param engine this node's engine, which describes the tables of the change stream; empty on a witness */
    public BinlogDecoder(Optional<MySqlProcess> engine) {
        this.engine = engine;
    }

    @Override
    public TransactionOverview overview(TransactionRecord transaction, long maxBytes) {
        try {
            return TransactionDecoder.overview(transaction, maxBytes);
        } catch (MalformedPacketException e) {
            throw unknownFormat(e);
        }
    }

    @Override
    public TransactionOverview scan(
            TransactionRecord transaction, Predicate<String> wantsKeys, BiConsumer<String, String> keys) {
        return new TransactionScan(transaction).read(Long.MAX_VALUE, new TransactionScan.KeyListener() {
            @Override
            public boolean wantsKeys(String table) {
                return wantsKeys.test(table);
            }

            @Override
            public void onKey(String key, TableMapEvent table, ByteBuf event) {
                keys.accept(table.name(), key);
            }
        });
    }

    @Override
    public List<String> keyRepresentations(String key) {
        return RowKeys.representations(key);
    }

    @Override
    public List<RowChange> changes(TransactionRecord transaction, long skip, int limit, long maxBytes) {
        try {
            return convert(TransactionDecoder.changes(transaction, skip, limit, maxBytes));
        } catch (MalformedPacketException e) {
            throw unknownFormat(e);
        }
    }

    @Override
    public List<RowChange> changesOfRow(TransactionRecord transaction, String table, String key, long maxBytes) {
        return convert(RowSearch.findChanges(transaction, table, key, maxBytes));
    }

    private static List<RowChange> convert(List<BinlogChange> changes) {
        return changes.stream().map(BinlogChange::toRowChange).toList();
    }

    private static UnknownFormatException unknownFormat(MalformedPacketException cause) {
        return new UnknownFormatException(
                "this version cannot decode the transaction's binlog events: " + cause.getMessage(), cause);
    }

    @Override
    public String summarize(TransactionRecord transaction) {
        return TransactionSummary.contentOf(transaction);
    }

    @Override
    public boolean isSystemTable(String table) {
        return TransactionUndo.isSystemTable(table);
    }

    @Override
    public boolean isStagingTable(String table) {
        return table.startsWith(TableName.STAGING_PREFIX);
    }

    @Override
    public ChangeStream openStream(String tables) {
        return new BinlogChangeStream(storedNames(tables), engine, largeEventPermit);
    }

    @Override
    public String storedNames(String tables) {
        String lower = tables.toLowerCase(Locale.ROOT);
        return engine.filter(process -> !lower.equals(tables) && process.isAlive())
                        .map(process -> process.administer().info().variant())
                        .filter(TableNameCase.LOWER::equals)
                        .isPresent()
                ? lower
                : tables;
    }
}
