package io.shareddb.engine.mongodb.process;

import static io.shareddb.engine.mongodb.process.Commands.document;

import com.mongodb.ClientSessionOptions;
import com.mongodb.MongoException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.bson.BsonBinaryReader;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.bson.BsonReader;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;
import org.bson.codecs.DecoderContext;
import org.bson.codecs.RawBsonDocumentCodec;
import org.bson.codecs.configuration.CodecRegistries;
import org.bson.codecs.configuration.CodecRegistry;
import org.bson.conversions.Bson;
import org.bson.io.BsonInput;
import org.bson.io.BsonInputMark;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the result of a query without decoding it. The driver's own cursor would fetch 16 MB at a time. This one aims
 * at 1 MB, and reaches the engine's limit of 16 MB only if the documents suddenly grow. Not thread-safe.
 */
public final class RawCursor implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RawCursor.class);
    private static final long BATCH_BYTES = 1 << 20;
    private static final CodecRegistry CODECS =
            CodecRegistries.fromRegistries(CodecRegistries.fromCodecs(new ReplyCodec()), Bson.DEFAULT_CODEC_REGISTRY);

    private final MongoDatabase database;
    private final ClientSession session;
    private final String collection;
    private BsonInt64 id;
    private Iterator<RawBsonDocument> batch = Collections.emptyIterator();
    private int batchSize = 8;
    private boolean drained;

    /** Copies a reply once. The driver's codec needs further buffers, which a small heap cannot spare for 16 MB. */
    private static final class ReplyCodec extends RawBsonDocumentCodec {
        @Override
        public RawBsonDocument decode(BsonReader reader, DecoderContext context) {
            BsonInput input = ((BsonBinaryReader) reader).getBsonInput();
            BsonInputMark start = input.getMark(Integer.BYTES);
            byte[] bytes = new byte[input.readInt32()];
            start.reset();
            input.readBytes(bytes);
            return new RawBsonDocument(bytes);
        }
    }

    /** Runs {@code query}, which is a {@code find} or an {@code aggregate} command without a batch size. */
    public RawCursor(MongoClient client, String databaseName, BsonDocument query) {
        database = client.getDatabase(databaseName).withCodecRegistry(CODECS);
        session = client.startSession(
                ClientSessionOptions.builder().causallyConsistent(false).build());
        BsonDocument command = query.clone();
        command.putAll(
                query.containsKey("find") ? document("batchSize", 0) : document("cursor", document("batchSize", 0)));
        try {
            BsonDocument cursor = run(command).getDocument("cursor");
            id = cursor.getInt64("id");
            collection = cursor.getString("ns").getValue().substring(databaseName.length() + 1);
        } catch (RuntimeException e) {
            session.close();
            throw e;
        }
    }

    /**
     * Returns the next document, which shares its memory with its batch. Returns null at the end, which is temporary
     * for a tailable cursor.
     */
    public @Nullable RawBsonDocument next() {
        if (!batch.hasNext() && isOpen()) {
            fetch();
        }
        return batch.hasNext() ? batch.next() : null;
    }

    private void fetch() {
        batch = Collections.emptyIterator(); // Frees the previous reply.
        RawBsonDocument reply = run(document("getMore", id, "collection", collection, "batchSize", batchSize));
        BsonDocument cursor = reply.getDocument("cursor");
        List<RawBsonDocument> documents = new ArrayList<>();
        for (BsonValue value : cursor.getArray("nextBatch")) {
            documents.add((RawBsonDocument) value);
        }
        int bytes = reply.getByteBuffer().remaining();
        id = cursor.getInt64("id");
        batch = documents.iterator();
        drained = documents.size() < batchSize && bytes < BATCH_BYTES;
        batchSize =
                (int) Math.max(1, Math.min(8 + 4L * documents.size(), BATCH_BYTES * (documents.size() + 1) / bytes));
    }

    /** Returns whether all fetched documents were read, and the last batch was not full. */
    public boolean isDrained() {
        return drained && !batch.hasNext();
    }

    public boolean isOpen() {
        return id.getValue() != 0;
    }

    private RawBsonDocument run(BsonDocument command) {
        return database.runCommand(session, command, RawBsonDocument.class);
    }

    @Override
    public void close() {
        try (session) {
            if (isOpen()) {
                run(document("killCursors", collection, "cursors", List.of(id)));
            }
        } catch (MongoException | IllegalStateException e) {
            log.debug("cannot close a cursor, which will expire instead", e);
        }
    }
}
