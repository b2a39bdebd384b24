package io.shareddb.engine.mysql.flavor.mysql;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.log.position.EnginePosition;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.EventHeader;
import io.shareddb.protocol.binlog.EventType;
import io.shareddb.protocol.binlog.MySqlGtidEvent;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Truncates unacknowledged transactions from the binlog of a crashed engine. Not thread-safe. The engine must not be
 * running.
 *
 * <p>A commit that is waiting for its acknowledgement is only prepared in InnoDB. During crash recovery, the engine
 * commits the prepared transactions that are in its last binlog file and rolls back the rest. Earlier files contain no
 * such transactions, because the engine waits for them when it rotates the binlog. Removing an unacknowledged
 * transaction from the last file therefore rolls it back. Transactions that InnoDB has committed are kept, together
 * with their GTIDs, which InnoDB also stores.
 *
 * <pre>
 * file: FE 'bin' | FORMAT_DESCRIPTION, flag 1: in use, not closed cleanly | PREVIOUS_GTIDS | transactions
 * </pre>
 */
public final class BinlogTail {
    private static final Logger log = LoggerFactory.getLogger(BinlogTail.class);
    private static final int MAGIC = 0xfe62696e;
    private static final int MAGIC_BYTES = 4;
    private static final int IN_USE_FLAG = 0x0001;
    private static final int MAX_EVENT_BYTES = 64 << 10; // GTID and format description events are far smaller.

    private final Optional<Path> file;

    private BinlogTail(Optional<Path> file) {
        this.file = file;
    }

    /**
     * Finds the last binlog file.
     *
     * @param dataDirectory the engine's data directory
     * @param baseName the base name of the binlog, as in {@code --log-bin}
     */
    public static BinlogTail of(Path dataDirectory, String baseName) throws IOException {
        try {
            List<String> files = Files.readAllLines(dataDirectory.resolve(baseName + ".index"), StandardCharsets.UTF_8);
            for (int i = files.size() - 1; i >= 0; i--) {
                Path file = dataDirectory.resolve(files.get(i)).normalize();
                if (Files.isRegularFile(file)) {
                    return new BinlogTail(Optional.of(file));
                }
            }
        } catch (NoSuchFileException e) {
            log.debug("no binlog yet in {}", dataDirectory);
        }
        return new BinlogTail(Optional.empty());
    }

    /**
     * Truncates the file after the last transaction that is in {@code committed}. A file that the engine closed cleanly
     * is left unchanged.
     *
     * @return whether the file was truncated
     */
    public boolean truncate(EnginePosition committed) throws IOException {
        if (file.isEmpty()) {
            return false;
        }
        try (FileChannel channel = FileChannel.open(file.get(), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long end = retainedLength(channel, (MySqlPosition) committed);
            if (end >= channel.size()) {
                return false;
            }
            log.info(
                    "truncating unconfirmed transactions from the binlog: file={} removedBytes={} fileBytes={}",
                    file.get().getFileName(),
                    channel.size() - end,
                    channel.size());
            channel.truncate(end);
            channel.force(true);
            return true;
        }
    }

    /** Returns the length in bytes to which the file is truncated. */
    private static long retainedLength(FileChannel channel, MySqlPosition committed) throws IOException {
        long size = channel.size();
        if (size < MAGIC_BYTES + EventHeader.BYTES
                || read(channel, 0, MAGIC_BYTES).getInt(0) != MAGIC) {
            return size; // The file is empty or encrypted.
        }
        EventHeader first = readHeader(channel, MAGIC_BYTES);
        if (first.type() != EventType.FORMAT_DESCRIPTION || (first.flags() & IN_USE_FLAG) == 0) {
            return size;
        }
        ByteBuf format = readEvent(channel, MAGIC_BYTES, first);
        Checksum checksum = format.getByte(format.readableBytes() - 5) == 0 ? Checksum.NONE : Checksum.CRC32;
        long offset = MAGIC_BYTES + first.length();
        try {
            while (offset < size) {
                EventHeader next = readHeader(channel, offset);
                if (next.length() < EventHeader.BYTES) {
                    return offset;
                }
                if (next.type() != EventType.GTID && next.type() != EventType.GTID_TAGGED) {
                    offset += next.length();
                    continue;
                }
                MySqlGtidEvent gtidEvent = MySqlGtidEvent.read(readEvent(channel, offset, next), checksum);
                if (!committed.set().contains(gtidEvent.gtid()) || gtidEvent.transactionLength() < next.length()) {
                    return offset;
                }
                offset += gtidEvent.transactionLength();
            }
        } catch (EOFException | MalformedPacketException e) {
            return Math.min(offset, size); // A torn write was never acknowledged.
        }
        return size;
    }

    private static EventHeader readHeader(FileChannel channel, long offset) throws IOException {
        return EventHeader.peek(read(channel, offset, EventHeader.BYTES));
    }

    private static ByteBuf readEvent(FileChannel channel, long offset, EventHeader header) throws IOException {
        if (header.length() > MAX_EVENT_BYTES) {
            throw new MalformedPacketException("event is too large: " + header.length() + " bytes");
        }
        return read(channel, offset, (int) header.length());
    }

    private static ByteBuf read(FileChannel channel, long offset, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        while (bytes.hasRemaining()) {
            if (channel.read(bytes, offset + bytes.position()) < 0) {
                throw new EOFException("file ends at " + (offset + bytes.position()));
            }
        }
        return Unpooled.wrappedBuffer(bytes.flip());
    }
}
