package io.shareddb.engine.postgresql.wal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.log.history.TransactionRecord;
import io.shareddb.log.position.TransactionId;
import io.shareddb.testing.GoldenFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(GoldenFiles.class)
class GoldenWalPieceTest {
    private static final String HISTORY = "1\t0/1000000\tno recovery target specified\n";
    private static final long START_LSN = 0x16b3740;

    private record Transaction(
            long seq, long epoch, TransactionId transactionId, long timestampMillis, ByteBuffer bytes)
            implements TransactionRecord {
        @Override
        public long eventBytes() {
            return bytes.remaining();
        }

        @Override
        public Iterator<ByteBuffer> events() {
            return List.of(bytes.duplicate()).iterator();
        }
    }

    @Test
    void pieceIsWrittenAndReadAsBefore() throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(WalPiece.HEADER_BYTES + HISTORY.length() + 3);
        WalPiece.writeHeader(bytes, START_LSN, HISTORY);
        bytes.put("WAL".getBytes(UTF_8)).flip();
        GoldenFiles.assertBytes("wal-piece.bin", bytes.array());
        List<String> copied = new ArrayList<>();

        WalPiece piece = WalPiece.open(new Transaction(1, 1, WalPosition.parse("2-9f2c41d7:0/16B3743"), 0, bytes))
                .orElseThrow();
        piece.copyTo(0, (lsn, wal, length) -> copied.add(lsn + " " + new String(wal, 0, length, UTF_8)));

        assertThat(piece.end().text()).isEqualTo("2-9f2c41d7:0/16B3743");
        assertThat(piece.history()).map(TimelineHistory::text).contains(HISTORY);
        assertThat(copied).containsExactly(START_LSN + " WAL");
    }
}
