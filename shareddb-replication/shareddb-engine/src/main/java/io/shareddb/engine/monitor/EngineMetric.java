package io.shareddb.engine.monitor;

/** The engine statistics that a node exports as metrics. A statistic that an engine does not report is 0. */
public enum EngineMetric {
    UPTIME("engine.uptime", "seconds", false, "Time since the engine started"),
    CONNECTIONS("engine.connections", "", false, "Connections to the engine"),
    RUNNING_CONNECTIONS("engine.connections.running", "", false, "Engine connections that are running a statement"),
    STATEMENTS("engine.statements", "", true, "Statements that the engine executed for clients"),
    BYTES_RECEIVED("engine.received", "bytes", true, "Bytes that the engine received"),
    BYTES_SENT("engine.sent", "bytes", true, "Bytes that the engine sent"),
    TEMPORARY_DISK_TABLES("engine.temporary.disk.tables", "", true, "Temporary tables that did not fit in memory"),
    CURRENT_ROW_LOCK_WAITS("engine.row.lock.waiting", "", false, "Statements that are waiting for a row lock"),
    ROW_LOCK_WAITS("engine.row.lock.waits", "", true, "Times that a statement waited for a row lock"),
    ROW_LOCK_TIME("engine.row.lock.wait", "seconds", true, "Time that statements waited for row locks"),
    BUFFER_POOL_REQUESTS("engine.buffer.pool.requests", "", true, "Page reads from the buffer pool"),
    BUFFER_POOL_MISSES("engine.buffer.pool.misses", "", true, "Page reads that missed the buffer pool"),
    ROWS_READ("engine.rows.read", "", true, "Rows that the engine read"),
    FSYNCS("engine.fsyncs", "", true, "Calls of fsync by the engine"),
    SLOT_WAL("engine.slot.wal", "bytes", false, "WAL that the oldest logical replication slot retains"),
    LOST_SLOTS("engine.slots.lost", "", false, "Logical replication slots that have lost changes");

    public final String metricName;
    public final String unit;
    public final boolean isCounter;
    public final String help;

    EngineMetric(String metricName, String unit, boolean isCounter, String help) {
        this.metricName = metricName;
        this.unit = unit;
        this.isCounter = isCounter;
        this.help = help;
    }
}
