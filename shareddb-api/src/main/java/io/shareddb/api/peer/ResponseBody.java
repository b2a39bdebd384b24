package io.shareddb.api.peer;

import io.shareddb.log.io.BulkInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.OptionalLong;

/**
 * The body of an HTTP/1.1 response, which has a declared length or consists of chunks. A read fails if the connection
 * ends before the body does. Only one thread may read, but any thread may close the body and thereby its connection.
 *
 * @see <a href="https://www.rfc-editor.org/rfc/rfc9112#section-7.1">RFC 9112, section 7.1</a>
 */
final class ResponseBody extends BulkInputStream {
    private final PeerConnection connection;
    private long remainingBytes; // In the current part.
    private Part part;

    private enum Part {
        BEFORE_CHUNKS,
        CHUNK,
        LAST
    }

    /** Creates the body that follows the headers. Without a {@code contentLength}, the body must be chunked. */
    ResponseBody(PeerConnection connection, OptionalLong contentLength) {
        this.connection = connection;
        this.remainingBytes = contentLength.orElse(0);
        this.part = contentLength.isPresent() ? Part.LAST : Part.BEFORE_CHUNKS;
    }

    @Override
    protected int readBulk(byte[] buffer, int offset, int length) throws IOException {
        if (remainingBytes == 0 && part != Part.LAST) {
            startChunk();
        }
        if (remainingBytes == 0) {
            return -1;
        }
        int count = connection.read(buffer, offset, (int) Math.min(length, remainingBytes));
        if (count < 0) {
            throw new EOFException("the connection was closed");
        }
        remainingBytes -= count;
        return count;
    }

    private void startChunk() throws IOException {
        if (part == Part.CHUNK && !connection.readWholeLine().isEmpty()) {
            throw new ProtocolException("a chunk of the response exceeds its declared size");
        }
        String size = connection.readWholeLine();
        if (!size.matches("\\p{XDigit}{1,15}")) {
            throw new ProtocolException("a chunk of the response has no valid size");
        }
        remainingBytes = Long.parseLong(size, 16);
        part = remainingBytes == 0 ? Part.LAST : Part.CHUNK;
    }

    @Override
    public void close() {
        connection.close();
    }
}
