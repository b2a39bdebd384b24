package io.shareddb.engine.mysql.flavor.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.protocol.binlog.EventHeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BinlogTailTest {
    private static final String UUID = "16cd9db7-e6d2-11f1-87aa-02fc00000001";
    private static final int PREAMBLE_BYTES = 4 + 122 + 60;
    private static final int TRANSACTION_BYTES = 79 + 100;

    @TempDir
    Path dataDirectory;

    /** Writes a binlog with three transactions, numbered 5 to 7. */
    private Path writeBinlog(boolean inUse) throws IOException {
        ByteBuf file = Unpooled.buffer().writeInt(0xfe62696e);
        ByteBuf format = event(15, 122, inUse ? 1 : 0);
        format.setByte(122 - 5, 1); // CRC-32
        file.writeBytes(format).writeBytes(event(35, 60, 0));
        for (int number = 5; number <= 7; number++) {
            ByteBuf gtid = event(33, 79, 0);
            gtid.setLong(20, 0x16cd9db7e6d211f1L)
                    .setLong(28, 0x87aa02fc00000001L)
                    .setLongLE(36, number);
            gtid.setByte(44, 2).setByte(61 + 7, TRANSACTION_BYTES);
            file.writeBytes(gtid).writeBytes(event(40, 100, 0));
        }
        byte[] bytes = new byte[file.readableBytes()];
        file.readBytes(bytes);
        Path path = dataDirectory.resolve("binlog.000002");
        Files.write(path, bytes);
        Files.writeString(dataDirectory.resolve("binlog.index"), "./binlog.000001\n./binlog.000002\n");
        return path;
    }

    private static ByteBuf event(int type, int length, int flags) {
        ByteBuf event = Unpooled.buffer();
        new EventHeader(1, type, 1, length, 0, flags).write(event);
        return event.writeZero(length - EventHeader.BYTES);
    }

    private boolean truncate(String committed) throws IOException {
        return BinlogTail.of(dataDirectory, "binlog").truncate(MySqlPosition.parse(committed));
    }

    @Test
    void uncommittedTransactionsAreTruncated() throws IOException {
        Path file = writeBinlog(true);
        assertThat(truncate(UUID + ":1-7")).isFalse();
        assertThat(Files.size(file)).isEqualTo(PREAMBLE_BYTES + 3 * TRANSACTION_BYTES);
        assertThat(truncate(UUID + ":1-5")).isTrue();
        assertThat(Files.size(file)).isEqualTo(PREAMBLE_BYTES + TRANSACTION_BYTES);
        assertThat(truncate(UUID + ":1-5")).isFalse();
        assertThat(truncate("")).isTrue();
        assertThat(Files.size(file)).isEqualTo(PREAMBLE_BYTES);
        assertThat(truncate("")).isFalse();
    }

    @Test
    void tornEventsAreTruncated() throws IOException {
        for (int size = PREAMBLE_BYTES; size < PREAMBLE_BYTES + 2 * TRANSACTION_BYTES; size++) {
            Path file = writeBinlog(true);
            Files.write(file, Arrays.copyOf(Files.readAllBytes(file), size));
            truncate(UUID + ":1-4");
            assertThat(Files.size(file)).isEqualTo(PREAMBLE_BYTES);
        }
    }

    @Test
    void cleanlyClosedFileIsUnchanged() throws IOException {
        Path file = writeBinlog(false);
        assertThat(truncate("")).isFalse();
        assertThat(Files.size(file)).isEqualTo(PREAMBLE_BYTES + 3 * TRANSACTION_BYTES);
    }

    @Test
    void missingOrEmptyBinlogIsIgnored() throws IOException {
        assertThat(truncate("")).isFalse();
        Files.writeString(dataDirectory.resolve("binlog.index"), "./binlog.000009\n");
        assertThat(truncate("")).isFalse();
        Files.write(dataDirectory.resolve("binlog.000009"), new byte[0]);
        assertThat(truncate("")).isFalse();
    }

    @Test
    void fileInAnUnknownFormatIsUnchanged() throws IOException {
        for (int offset : List.of(0, 8)) { // The magic number, and the type of the first event.
            Path file = writeBinlog(true);
            byte[] bytes = Files.readAllBytes(file);
            bytes[offset] = (byte) 0xfd;
            Files.write(file, bytes);

            assertThat(truncate("")).isFalse();
            assertThat(file).hasBinaryContent(bytes);
        }
    }

    @Test
    void zerosOrAnOversizedEventAfterTheLastCommitAreTruncated() throws IOException {
        for (byte[] tail : List.of(new byte[512], ByteBufUtil.getBytes(event(33, 100_000, 0)))) {
            Path file = writeBinlog(true);
            byte[] committed = Files.readAllBytes(file);
            Files.write(file, tail, StandardOpenOption.APPEND);

            assertThat(truncate(UUID + ":1-7")).isTrue();
            assertThat(file).hasBinaryContent(committed);
        }
    }
}
