package io.shareddb.api.http.server;

import io.shareddb.log.io.Sha256;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.zip.GZIPOutputStream;

/**
 * A static file of the web UI, ready to be sent. Immutable.
 *
 * @param plain the uncompressed content
 * @param gzip the compressed content
 * @param etag the entity tag, which is a hash of the content
 */
@SuppressWarnings("ArrayRecordComponent") // The arrays are never compared or modified.
record StaticFile(String mediaType, byte[] plain, byte[] gzip, String etag) {
    private static final int TAG_BYTES = 12;

    static StaticFile of(String mediaType, byte[] content) throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(compressed)) {
            gzip.write(content);
        }
        return new StaticFile(mediaType, content, compressed.toByteArray(), etag(content));
    }

    private static String etag(byte[] content) {
        return Sha256.hex(content).substring(0, 2 * TAG_BYTES);
    }
}
