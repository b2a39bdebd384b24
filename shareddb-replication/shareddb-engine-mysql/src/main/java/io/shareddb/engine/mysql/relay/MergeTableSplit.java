package io.shareddb.engine.mysql.relay;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.mysql.changes.EventCursor;
import io.shareddb.engine.mysql.hazard.Footprint.Name;
import io.shareddb.protocol.binlog.EventType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Splits a statement that has locked a {@code MERGE} table and another table, so that each rows event is a statement
 * with only its own table map. All other events pass unchanged. Not thread-safe.
 *
 * <p>An applier inserts the underlying tables of a {@code MERGE} table into its list of mapped tables, but reads only
 * as many entries as the statement has maps. It then silently skips the rows events of the remaining tables.
 */
final class MergeTableSplit implements StatementRepair.Sink {
    /** The maps of a {@code MERGE} table, an underlying table and another table. */
    private static final int MIN_AFFECTED_MAPS = 3;

    private final AppliedKeys keys;
    private final StatementRepair.Sink out;
    private final List<ByteBuf> heldMaps = new ArrayList<>();
    private final Map<Long, ByteBuf> splitMaps = new HashMap<>(); // Empty unless the current statement is split.
    private boolean enabled = true;

    MergeTableSplit(AppliedKeys keys, StatementRepair.Sink out) {
        this.keys = keys;
        this.out = out;
    }

    /** Turns the split on or off. It must be off while the applier holds a lock on a definition. */
    void setEnabled(boolean enabled) {
        this.enabled = enabled;
    }

    @Override
    public void write(EventCursor event) throws IOException {
        if (event.type() == EventType.TABLE_MAP) {
            heldMaps.add(Unpooled.copiedBuffer(event.readFully()));
            return;
        }
        releaseMaps();
        if (event.hasRows() && !splitMaps.isEmpty()) {
            ByteBuf map = splitMaps.get(event.tableId());
            if (map != null) { // An event that only ends its statement has no table.
                out.write(EventCursor.at(map));
            }
            if (event.endsStatement()) {
                splitMaps.clear();
            }
            event.markStatementEnd();
        }
        out.write(event);
    }

    private void releaseMaps() throws IOException {
        boolean splits = !splitMaps.isEmpty() || (enabled && heldMaps.size() >= MIN_AFFECTED_MAPS && holdsMergeTable());
        for (ByteBuf map : heldMaps) {
            EventCursor event = EventCursor.at(map);
            if (splits) {
                splitMaps.put(event.tableId(), map);
            } else {
                out.write(event);
            }
        }
        heldMaps.clear();
    }

    private boolean holdsMergeTable() throws IOException {
        for (ByteBuf map : heldMaps) {
            EventCursor event = EventCursor.at(map);
            if (keys.isMergeTable(new Name(event.database(), event.table()))) {
                return true;
            }
        }
        return false;
    }
}
