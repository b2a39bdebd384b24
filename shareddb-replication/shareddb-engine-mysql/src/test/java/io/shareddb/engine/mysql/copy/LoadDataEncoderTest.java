package io.shareddb.engine.mysql.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.engine.mysql.copy.TableLoad.LoadDataEncoder;
import io.shareddb.engine.snapshot.SnapshotFormatException;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LoadDataEncoderTest {
    @Test
    void escapesSeparatorsBackslashesAndLiteralNullMarker() throws Exception {
        byte[] values = values("a\tb", "c\nd", "\\", null, "\\N", "", "\0\r");
        LoadDataEncoder encoder = new LoadDataEncoder(7);
        assertThat(convert(encoder, values, 64, values.length))
                .isEqualTo("a\\tb\tc\\nd\t\\\\\t\\N\t\\\\N\t\t\0\r\n".getBytes(StandardCharsets.ISO_8859_1));
        assertThat(encoder.rows()).isEqualTo(1);
        assertThat(encoder.isAtRowBoundary()).isTrue();
    }

    @Test
    void outputIsIndependentOfChunkAndBufferSizes() throws Exception {
        ByteArrayOutputStream rows = new ByteArrayOutputStream();
        for (int i = 0; i < 50; i++) {
            rows.write(values("x\n".repeat(i), null, "\t" + i));
        }
        byte[] expected = convert(new LoadDataEncoder(3), rows.toByteArray(), 1 << 16, 1 << 16);
        Random random = new Random(5);
        for (int i = 0; i < 200; i++) {
            LoadDataEncoder encoder = new LoadDataEncoder(3);
            int buffer = 16 + random.nextInt(50);
            int chunk = 1 + random.nextInt(40);
            assertThat(convert(encoder, rows.toByteArray(), buffer, chunk))
                    .as("buffer %d chunk %d", buffer, chunk)
                    .isEqualTo(expected);
            assertThat(encoder.rows()).isEqualTo(50);
            assertThat(encoder.isAtRowBoundary()).isTrue();
        }
    }

    @Test
    void stopsWithTheRowThatFillsTheStatement() throws Exception {
        LoadDataEncoder encoder = new LoadDataEncoder(1);
        ByteBuffer values = ByteBuffer.wrap(values("one", "two", "three"));
        byte[] output = new byte[100];
        assertThat(encoder.convert(values, output, 5)).isEqualTo("one\ntwo\n".length());
        assertThat(encoder.isAtRowBoundary()).isTrue();
        assertThat(encoder.convert(values, output, 5)).isEqualTo("three\n".length());
        assertThat(encoder.rows()).isEqualTo(3);
    }

    @Test
    void rejectsNegativeLengths() {
        LoadDataEncoder encoder = new LoadDataEncoder(1);
        ByteBuffer values = ByteBuffer.wrap(new byte[] {-1, 0, 0, 0});
        assertThatThrownBy(() -> encoder.convert(values, new byte[16], 16)).isInstanceOf(SnapshotFormatException.class);
    }

    private static byte[] convert(LoadDataEncoder encoder, byte[] values, int bufferBytes, int chunkBytes)
            throws Exception {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        byte[] buffer = new byte[bufferBytes];
        for (int offset = 0; offset < values.length; offset += chunkBytes) {
            ByteBuffer chunk = ByteBuffer.wrap(values, offset, Math.min(chunkBytes, values.length - offset));
            while (chunk.hasRemaining()) {
                all.write(buffer, 0, encoder.convert(chunk, buffer, Integer.MAX_VALUE));
            }
        }
        return all.toByteArray();
    }

    private static byte[] values(@Nullable String... texts) throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (String text : texts) {
            byte[] bytes = text == null ? new byte[0] : text.getBytes(StandardCharsets.ISO_8859_1);
            out.write(ByteBuffer.allocate(4)
                    .putInt(text == null ? 0 : bytes.length + 1)
                    .array());
            out.write(bytes);
        }
        return out.toByteArray();
    }
}
