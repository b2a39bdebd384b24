package io.shareddb.engine.mysql.flavor.mariadb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.EngineException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Copies a ring that the test writes in the format of MariaDB's {@code mtr0mtr.cc} and {@code mtr0log.h}. */
class RedoLogCopyTest {
    private static final int BLOCK_BYTES = 4096;
    private static final int HEADER_BYTES = 3 * BLOCK_BYTES;
    private static final int CAPACITY = 8 * BLOCK_BYTES;
    private static final long FIRST_LSN = 12_288;
    private static final byte[] RECORD = record("35", 6);

    private final ByteBuffer file = ByteBuffer.allocate(HEADER_BYTES + CAPACITY);
    private final ByteArrayOutputStream unrolled = new ByteArrayOutputStream();
    private long checkpointLsn;
    private long lsn;

    @TempDir
    private Path directory;

    @ParameterizedTest // The end of the ring cuts each part of a mini-transaction, or follows it exactly.
    @ValueSource(ints = {1, 3, 6, 7, 9, 11, 12})
    void logThatWrapsAroundIsUnrolledIntoOneLap(int bytesBeforeTheEnd) throws IOException {
        for (int lap = 1; lap <= 2; lap++) {
            checkpoint(FIRST_LSN + (long) lap * CAPACITY - bytesBeforeTheEnd);
            write(RECORD);
            write(RECORD, RECORD);

            assertThatCopyIsUnrolled(copy());
        }
    }

    @ParameterizedTest // The smallest and the largest length of each encoding; the ring limits the last one.
    @CsvSource({
        "31, 2",
        "3f, 16",
        "3001, 17",
        "307f, 143",
        "308000, 144",
        "30bfff, 16527",
        "30c00000, 16528",
        "30c00123, 16819"
    })
    void recordsOfEachLengthEncodingAreCopied(String prefix, int bytes) throws IOException {
        checkpoint(FIRST_LSN + CAPACITY - 2);
        write(record(prefix, bytes), RECORD);

        assertThatCopyIsUnrolled(copy());
    }

    @Test
    void copyContinuesWhereItsLastRoundEnded() throws IOException {
        checkpoint(FIRST_LSN + 100);
        try (RedoLogCopy copy = open()) {
            for (int round = 0; round < 5; round++) { // Together, the rounds exceed two laps.
                write(record("30c00000", 16_528));
                save();
                copy.copyUpTo(lsn);
            }
        }

        assertThatCopyIsUnrolled(Files.readAllBytes(directory.resolve("copy")));
    }

    @Test
    void intactRecordOfTheNextLapIsNotTakenForTheOverwrittenOne() {
        checkpoint(FIRST_LSN + 100);
        write(RECORD);
        long endLsn = lsn;
        lsn = checkpointLsn + CAPACITY;
        write(RECORD);
        lsn = endLsn;

        assertThatThrownBy(this::copy).isInstanceOf(EngineException.class).hasMessageContaining("overwrote");
    }

    @Test
    void partlyOverwrittenRecordFailsTheCopy() {
        checkpoint(FIRST_LSN);
        write(RECORD);
        file.put(HEADER_BYTES + 3, (byte) 0);

        assertThatThrownBy(this::copy).isInstanceOf(EngineException.class).hasMessageContaining("overwrote");
    }

    /** Returns a record of {@code bytes} in all, which starts with the given type and length. */
    private static byte[] record(String prefix, int bytes) {
        byte[] record = new byte[bytes];
        Arrays.fill(record, (byte) 0x5a);
        return ByteBuffer.wrap(record).put(HexFormat.of().parseHex(prefix)).array();
    }

    private void checkpoint(long at) {
        checkpointLsn = at;
        lsn = at;
        unrolled.reset();
        file.putInt(0, 0x50687973).putLong(8, FIRST_LSN);
        file.putLong(BLOCK_BYTES, FIRST_LSN).putLong(2 * BLOCK_BYTES, at); // The first checkpoint is the older one.
    }

    /** Writes one mini-transaction to the ring, and to the expected copy, in which all belongs to the first lap. */
    private void write(byte[]... records) {
        CRC32C crc = new CRC32C();
        for (byte[] record : records) {
            crc.update(record);
            append(record);
            unrolled.writeBytes(record);
        }
        byte[] checksum = ByteBuffer.allocate(4).putInt((int) crc.getValue()).array();
        append(new byte[] {(byte) ((lsn - FIRST_LSN) / CAPACITY % 2 == 0 ? 1 : 0)});
        append(checksum);
        unrolled.write(1);
        unrolled.writeBytes(checksum);
    }

    private void append(byte[] bytes) {
        for (byte next : bytes) {
            file.put(HEADER_BYTES + (int) ((lsn++ - FIRST_LSN) % CAPACITY), next);
        }
    }

    private Path save() throws IOException {
        return Files.write(directory.resolve(RedoLogCopy.FILE), file.array());
    }

    private RedoLogCopy open() throws IOException {
        return new RedoLogCopy(save(), directory.resolve("copy"));
    }

    private byte[] copy() throws IOException {
        try (RedoLogCopy copy = open()) {
            copy.copyUpTo(lsn);
        }
        return Files.readAllBytes(directory.resolve("copy"));
    }

    /** Finds the checkpoint in the copy as a recovery does, through the LSN in its header. */
    private void assertThatCopyIsUnrolled(byte[] copy) {
        ByteBuffer header = ByteBuffer.wrap(copy);
        CRC32C crc = new CRC32C();
        crc.update(copy, 0, 508);
        assertThat(header.getInt(508)).isEqualTo((int) crc.getValue());
        assertThat(copy.length % BLOCK_BYTES).isZero();
        int start = HEADER_BYTES + (int) (checkpointLsn - header.getLong(8));
        int end = start + unrolled.size();
        assertThat(Arrays.copyOfRange(copy, start, end)).isEqualTo(unrolled.toByteArray());
        assertThat(Arrays.copyOfRange(copy, end, copy.length))
                .hasSizeGreaterThanOrEqualTo(CAPACITY)
                .containsOnly(0);
    }
}
