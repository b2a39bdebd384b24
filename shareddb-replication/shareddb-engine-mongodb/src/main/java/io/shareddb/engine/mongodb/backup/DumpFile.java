package io.shareddb.engine.mongodb.backup;

import static io.shareddb.engine.mongodb.process.Commands.document;

import io.shareddb.engine.backup.DumpException;
import io.shareddb.engine.backup.TableChecksum;
import io.shareddb.engine.backup.TaskContext;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.bson.RawBsonDocument;
import org.bson.codecs.BsonDocumentCodec;
import org.jspecify.annotations.Nullable;

/**
 * Writes and loads the format of a backup. The streams stay the caller's.
 *
 * <pre>
 * file:       "shareddb-mongodb 1\n" | collection ... | end
 * collection: BSON {ns, options, indexes} | BSON document ... | end | BSON {count, checksum}
 * end:        int&lt;4&gt; 0
 * </pre>
 */
final class DumpFile {
    private static final byte[] HEADER = "shareddb-mongodb 1\n".getBytes(StandardCharsets.US_ASCII);
    private static final int MIN_DOCUMENT_BYTES = 5;
    private static final int MAX_DOCUMENT_BYTES = (16 << 20) + (16 << 10);
    private static final int MAX_UPLOADED_DEFINITION_BYTES = 1 << 20;

    private DumpFile() {}

    static void writeHeader(OutputStream out) throws IOException {
        out.write(HEADER);
    }

    static TableChecksum writeCollection(Storage source, Definition collection, OutputStream out, TaskContext task)
            throws IOException {
        if (collection.options().containsKey("timeseries")
                && !collection.namespace().isBuckets()) {
            throw new IOException("the time series " + collection.namespace() + " has an unsupported storage format");
        }
        write(encode(collection.write()), out);
        TableChecksum checksum = source.scan(collection, task, "Copying", next -> write(next, out));
        writeEnd(out);
        write(trailer(checksum), out);
        return checksum;
    }

    static void writeEnd(OutputStream out) throws IOException {
        out.write(new byte[Integer.BYTES]);
    }

    private static RawBsonDocument trailer(TableChecksum checksum) {
        return encode(document("count", new BsonInt64(checksum.rows()), "checksum", checksum.checksum()));
    }

    private static RawBsonDocument encode(BsonDocument value) {
        return new RawBsonDocument(value, new BsonDocumentCodec());
    }

    private static void write(RawBsonDocument value, OutputStream out) throws IOException {
        ByteBuffer bytes = value.getByteBuffer().asNIO();
        out.write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
    }

    /** Loads a file into {@code target}. The operator decodes nothing that the engine has not validated. */
    static void load(InputStream in, boolean trusted, Storage target, Loader loader, TaskContext task)
            throws IOException {
        if (!Arrays.equals(in.readNBytes(HEADER.length), HEADER)) {
            throw new DumpException(
                    "the file is not a MongoDB backup of Shared DB; load other dumps with mongorestore");
        }
        int maxBytes = trusted ? MAX_DOCUMENT_BYTES : MAX_UPLOADED_DEFINITION_BYTES;
        for (RawBsonDocument next = read(in, maxBytes); next != null; next = read(in, maxBytes)) {
            target.client().getDatabase("admin").runCommand(document("ping", 1, "comment", next));
            Definition collection = Definition.read(next);
            Namespace namespace = collection.namespace();
            if (!namespace.isBackedUp()) {
                throw new DumpException("the file contains the internal collection " + namespace);
            }
            loader.load(namespace, collection, sink -> readDocuments(in, collection, sink, task));
            if (namespace.holdsViews()) {
                target.validateViews(namespace.database());
            }
        }
        if (in.read() >= 0) {
            throw new DumpException("the file continues after the end of the backup");
        }
    }

    static void readDocuments(InputStream in, Definition collection, Storage.Sink sink, TaskContext task)
            throws IOException {
        Tally tally = new Tally(collection, 0, task, "Loading"); // The offset in the file gives the percentage.
        for (RawBsonDocument next = read(in, MAX_DOCUMENT_BYTES); next != null; next = read(in, MAX_DOCUMENT_BYTES)) {
            tally.add(next);
            sink.accept(next);
        }
        ByteBuffer expected = trailer(tally.result()).getByteBuffer().asNIO();
        if (!expected.equals(ByteBuffer.wrap(in.readNBytes(expected.remaining())))) {
            throw new DumpException("the documents of " + collection.namespace() + " do not match their checksum");
        }
    }

    /** Returns the next document, or null at an end mark. */
    static @Nullable RawBsonDocument read(InputStream in, int maxBytes) throws IOException {
        byte[] prefix = fill(in, new byte[Integer.BYTES], 0);
        int length = ByteBuffer.wrap(prefix).order(ByteOrder.LITTLE_ENDIAN).getInt();
        if (length == 0) {
            return null;
        } else if (length < MIN_DOCUMENT_BYTES || length > maxBytes) {
            throw new DumpException(
                    "document length: " + length + " (expected: " + MIN_DOCUMENT_BYTES + " to " + maxBytes + ")");
        }
        Storage.requireHeap(length);
        return new RawBsonDocument(fill(in, Arrays.copyOf(prefix, length), prefix.length));
    }

    private static byte[] fill(InputStream in, byte[] bytes, int offset) throws IOException {
        if (offset + in.readNBytes(bytes, offset, bytes.length - offset) < bytes.length) {
            throw new DumpException("the file is incomplete");
        }
        return bytes;
    }
}
