package io.shareddb.engine.monitor;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** The variables of {@code SHOW GLOBAL STATUS} that are exported as metrics. All engines have these variables. */
enum EngineStatus {
    UPTIME("engine.uptime", "seconds", false, 1, "Time since the engine started"),
    THREADS_CONNECTED("engine.connections", "", false, 1, "Connections to the engine"),
    THREADS_RUNNING("engine.connections.running", "", false, 1, "Engine connections that are running a statement"),
    QUESTIONS("engine.statements", "", true, 1, "Statements that the engine executed for clients"),
    BYTES_RECEIVED("engine.received", "bytes", true, 1, "Bytes that the engine received"),
    BYTES_SENT("engine.sent", "bytes", true, 1, "Bytes that the engine sent"),
    CREATED_TMP_DISK_TABLES("engine.temporary.disk.tables", "", true, 1, "Temporary tables that did not fit in memory"),
    INNODB_ROW_LOCK_CURRENT_WAITS(
            "engine.row.lock.waiting", "", false, 1, "Statements that are waiting for a row lock"),
    INNODB_ROW_LOCK_WAITS("engine.row.lock.waits", "", true, 1, "Times that a statement waited for a row lock"),
    INNODB_ROW_LOCK_TIME("engine.row.lock.wait", "seconds", true, 1e-3, "Time that statements waited for row locks"),
    INNODB_BUFFER_POOL_READ_REQUESTS("engine.buffer.pool.requests", "", true, 1, "Page reads from the buffer pool"),
    INNODB_BUFFER_POOL_READS("engine.buffer.pool.misses", "", true, 1, "Page reads that missed the buffer pool"),
    INNODB_ROWS_READ("engine.rows.read", "", true, 1, "Rows that the engine read"),
    INNODB_DATA_FSYNCS("engine.fsyncs", "", true, 1, "Calls of fsync by the engine");

    final String metric;
    final String unit;
    final boolean counter;
    final double factor;
    final String help;

    EngineStatus(String metric, String unit, boolean counter, double factor, String help) {
        this.metric = metric;
        this.unit = unit;
        this.counter = counter;
        this.factor = factor;
        this.help = help;
    }

    /** Returns the variable's name in lower case, which is its key in the map of status values. */
    String variable() {
        return name().toLowerCase(Locale.ROOT);
    }

    static List<String> names() {
        return Arrays.stream(values()).map(EngineStatus::name).toList();
    }
}
