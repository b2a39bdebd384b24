package io.shareddb.engine.mysql.capture;

import io.shareddb.protocol.binlog.EventHeader;

/**
 * Tracks the current coordinates in the engine's binlog. Not thread-safe.
 *
 * <p>A binlog file may grow beyond 4 GB, but an event reports its end position in 32 bits only, and some events report
 * none. The tracker therefore adds up the event lengths and corrects the sum with the reported positions.
 */
final class BinlogOffsetTracker {
    private String file = "";
    private long offset;

    /** Switches to {@code newFile}, which contains the following events. */
    void rotate(String newFile, long newOffset) {
        file = newFile;
        offset = newOffset;
    }

    /** Advances past an event that is stored in the file. */
    void advance(EventHeader header) {
        update(offset + header.length(), header.nextPosition());
    }

    /** Corrects the offset with the position at which the stream continues. */
    void correct(EventHeader header) {
        update(offset, header.nextPosition());
    }

    private void update(long expected, long reported) {
        offset = reported == 0 ? expected : Math.max(reported, expected + (int) (reported - expected));
    }

    BinlogCoordinates coordinates() {
        return new BinlogCoordinates(file, offset);
    }
}
