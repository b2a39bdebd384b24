package io.shareddb.server.endtoend;

import com.github.shyiko.mysql.binlog.BinaryLogClient;
import com.github.shyiko.mysql.binlog.event.Event;
import com.github.shyiko.mysql.binlog.event.QueryEventData;
import com.github.shyiko.mysql.binlog.event.TableMapEventData;
import com.github.shyiko.mysql.binlog.event.WriteRowsEventData;
import com.github.shyiko.mysql.binlog.network.SSLMode;
import io.shareddb.junit.TestCluster;
import java.util.ArrayList;
import java.util.List;

/** Reads the binlog of one node to the end of the history with Debezium's binlog client. Not thread-safe. */
final class BinlogReader {
    private final BinaryLogClient client;

    BinlogReader(int port, String user) {
        client = new BinaryLogClient("127.0.0.1", port, user, TestCluster.DEFAULT_PASSWORD);
        client.setBlocking(false);
        client.setKeepAlive(false);
        client.setConnectTimeout(60_000);
        client.setSSLMode(SSLMode.PREFERRED);
    }

    BinlogReader afterGtids(String gtids) {
        client.setGtidSet(gtids);
        return this;
    }

    BinlogReader atPosition(String file, long position) {
        client.setBinlogFilename(file);
        client.setBinlogPosition(position);
        return this;
    }

    BinaryLogClient client() {
        return client;
    }

    /** Reads all events, and returns the statements, the table names, and {@code row ID} for each inserted row. */
    List<String> read() throws Exception {
        List<String> lines = new ArrayList<>();
        List<Exception> failures = new ArrayList<>();
        client.registerEventListener(event -> describe(event, lines));
        client.registerLifecycleListener(new BinaryLogClient.AbstractLifecycleListener() {
            @Override
            public void onCommunicationFailure(BinaryLogClient failed, Exception e) {
                failures.add(e);
            }

            @Override
            public void onEventDeserializationFailure(BinaryLogClient failed, Exception e) {
                failures.add(e);
            }
        });
        client.connect();
        if (!failures.isEmpty()) {
            throw failures.get(0);
        }
        return lines;
    }

    List<String> readRows() throws Exception {
        return read().stream().filter(line -> line.startsWith("row ")).toList();
    }

    private static void describe(Event event, List<String> lines) {
        Object data = event.getData();
        if (data instanceof QueryEventData query) {
            lines.add(query.getSql());
        } else if (data instanceof TableMapEventData table) {
            lines.add(table.getDatabase() + "." + table.getTable());
        } else if (data instanceof WriteRowsEventData rows) {
            rows.getRows().forEach(row -> lines.add("row " + row[0]));
        }
    }
}
