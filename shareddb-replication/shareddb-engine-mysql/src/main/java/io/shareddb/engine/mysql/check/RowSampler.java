package io.shareddb.engine.mysql.check;

import io.shareddb.engine.check.Buckets;
import io.shareddb.engine.check.ConsistentRead.RowSample;
import io.shareddb.engine.mysql.client.BulkConnection.RowSink;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/** Collects truncated samples of selected rows from a stream of rows. Not thread-safe. */
final class RowSampler implements RowSink {
    private static final int MAX_SAMPLE_BYTES = 64;
    private static final Pattern NOT_TEXT = Pattern.compile("[\\x00-\\x08\\x0e-\\x1f\\x{fffd}]");

    private final ObjectCatalog.ScanQuery scan;
    private final RowHasher hasher;
    private final List<Cell> cells;
    private final Map<Long, RowSample> samples = new HashMap<>();
    private int column = -1;

    RowSampler(ObjectCatalog.ScanQuery scan, Buckets buckets) {
        this.scan = scan;
        this.cells = Stream.generate(Cell::new).limit(scan.columns().size()).toList();
        this.hasher = new RowHasher(scan.keyColumns(), (keyHash, rowHash) -> {
            if (buckets.contains(keyHash)) {
                samples.computeIfAbsent(
                        keyHash,
                        _ -> new RowSample(values(0, scan.keyColumns()), values(scan.keyColumns(), cells.size())));
            }
        });
    }

    /** Returns the samples by key hash. */
    Map<Long, RowSample> samples() {
        return samples;
    }

    private Map<String, @Nullable String> values(int from, int to) {
        Map<String, @Nullable String> values = new LinkedHashMap<>();
        for (int i = from; i < to; i++) {
            values.put(scan.columns().get(i), cells.get(i).text());
        }
        return values;
    }

    @Override
    public void nullValue() {
        hasher.nullValue();
        cells.get(++column).begin(-1);
    }

    @Override
    public void beginValue(long length) {
        hasher.beginValue(length);
        cells.get(++column).begin(length);
    }

    @Override
    public void bytes(byte[] buffer, int offset, int length) {
        hasher.bytes(buffer, offset, length);
        cells.get(column).append(buffer, offset, length);
    }

    @Override
    public void endRow() {
        hasher.endRow();
        column = -1;
    }

    /** The first bytes of a value, with a checksum that reveals differences in the remainder. */
    private static final class Cell {
        private final byte[] head = new byte[MAX_SAMPLE_BYTES];
        private final CRC32 checksum = new CRC32();
        private int headLength;
        private long length; // Negative for NULL.

        void begin(long bytes) {
            length = bytes;
            headLength = 0;
            checksum.reset();
        }

        void append(byte[] buffer, int offset, int bytes) {
            int copied = Math.min(bytes, head.length - headLength);
            System.arraycopy(buffer, offset, head, headLength, copied);
            headLength += copied;
            checksum.update(buffer, offset, bytes);
        }

        @Nullable
        String text() {
            if (length < 0) {
                return null;
            }
            String text = new String(head, 0, headLength, StandardCharsets.UTF_8);
            if (length > headLength) { // The last character may be incomplete.
                text = text.substring(0, text.offsetByCodePoints(text.length(), -1));
            }
            if (NOT_TEXT.matcher(text).find()) {
                text = "0x" + HexFormat.of().formatHex(head, 0, headLength);
            }
            return length == headLength
                    ? text
                    : text + "… (" + length + " bytes, CRC " + Long.toHexString(checksum.getValue()) + ")";
        }
    }
}
