package io.shareddb.api.v1.data;

import io.shareddb.api.http.endpoint.Response;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Buffers a complete JSON response before it is sent, so that even an error in the last row can produce an error
 * status. A large document spills to a temporary file to save heap. Not thread-safe.
 */
final class SpooledDocument extends OutputStream {
    private static final String MEDIA_TYPE = "application/json";
    private static final int MAX_BUFFERED_BYTES = 128 << 10;

    private final ByteArrayOutputStream buffer = new ByteArrayOutputStream();
    private @Nullable FileChannel file;

    /** Writes a document in small chunks. */
    interface Content {
        void writeTo(OutputStream out) throws SQLException, IOException;
    }

    private SpooledDocument() {}

    /**
     * Returns a 200 response with the output of {@code content}. The response owns the temporary file and deletes it
     * after sending.
     */
    static Response of(Content content) throws SQLException, IOException {
        SpooledDocument document = new SpooledDocument();
        try {
            content.writeTo(document);
            return document.response();
        } catch (SQLException | IOException | RuntimeException e) {
            if (document.file != null) {
                document.file.close();
            }
            throw e;
        }
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (buffer.size() + length > MAX_BUFFERED_BYTES) {
            if (file == null) {
                file = FileChannel.open(
                        Files.createTempFile("shareddb-result", ".json"), // Only the owner can read this file.
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE);
            }
            buffer.writeTo(Channels.newOutputStream(file));
            buffer.reset();
        }
        buffer.write(bytes, offset, length);
    }

    private Response response() {
        FileChannel spillFile = file;
        if (spillFile == null) {
            return new Response.Buffered(200, MEDIA_TYPE, buffer.toByteArray(), Map.of());
        }
        return new Response.Streamed(MEDIA_TYPE, Map.of(), out -> {
            try (spillFile) {
                Channels.newInputStream(spillFile.position(0)).transferTo(out);
                buffer.writeTo(out);
            }
        });
    }
}
