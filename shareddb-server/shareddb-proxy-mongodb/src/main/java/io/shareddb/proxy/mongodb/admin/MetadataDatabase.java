package io.shareddb.proxy.mongodb.admin;

import com.mongodb.ErrorCategory;
import com.mongodb.MongoCredential;
import com.mongodb.MongoException;
import com.mongodb.MongoWriteException;
import com.mongodb.ReadConcern;
import com.mongodb.WriteConcern;
import com.mongodb.client.FindIterable;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.admin.Freshness;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.log.io.DaemonThreads;
import io.shareddb.proxy.mongodb.auth.LocalEngine;
import io.shareddb.proxy.mongodb.session.ProxyNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.bson.Document;
import org.bson.types.Binary;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs operations on the collections {@code config.shareddb_*}. That database allows no transactions, so each atomic
 * change is a change of one document. Thread-safe. Methods block, and throw {@link ProblemException}.
 */
final class MetadataDatabase implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(MetadataDatabase.class);
    private static final String DATABASE = "config";
    private static final String PREFIX = "shareddb_";
    private static final int MAX_BACKGROUND_WRITES = 100;
    private static final int MAX_CONFLICTS = 50;
    private static final int WRITE_TIMEOUT_SECONDS = 10;

    private final ProxyNode node;
    private final int proxyPort;
    private final ExecutorService background = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(MAX_BACKGROUND_WRITES),
            DaemonThreads.factory("api-metadata"),
            new ThreadPoolExecutor.DiscardPolicy());

    private MongoCredential credential; // Guarded by this, like the next two fields.
    private LoopbackClient client;
    private boolean closed;

    MetadataDatabase(ProxyNode node, int proxyPort) {
        this.node = node;
        this.proxyPort = proxyPort;
        this.credential = node.keyFile().credential();
        this.client = LoopbackClient.open(proxyPort, credential);
    }

    /** Replaces the client after a rotation of the cluster secret, because a driver cannot change its password. */
    private synchronized MongoDatabase primary() {
        MongoCredential wanted = node.keyFile().credential();
        if (!closed && !wanted.equals(credential)) {
            // The operations in progress may still use the former client.
            CompletableFuture.delayedExecutor(WRITE_TIMEOUT_SECONDS, TimeUnit.SECONDS, Runnable::run)
                    .execute(client::close);
            credential = wanted;
            client = LoopbackClient.open(proxyPort, wanted);
        }
        return client.driver()
                .getDatabase(DATABASE)
                .withReadConcern(ReadConcern.MAJORITY)
                .withWriteConcern(WriteConcern.MAJORITY);
    }

    /** Reads from the primary, or from this node's engine if no primary responds. */
    List<Document> read(String name, Function<MongoCollection<Document>, FindIterable<Document>> query) {
        if (node.host().role().leader().isPresent()) {
            try {
                return read(name, Freshness.CONFIRMED, query);
            } catch (ProblemException e) {
                log.debug("cannot read {} from the primary: {}", name, e.toString());
            }
        }
        return read(name, Freshness.LOCAL, query);
    }

    Optional<Document> find(String name, String id) {
        return read(name, documents -> documents.find(Filters.eq(id))).stream().findFirst();
    }

    /** Reads without any fallback. */
    List<Document> read(
            String name, Freshness freshness, Function<MongoCollection<Document>, FindIterable<Document>> query) {
        try {
            MongoDatabase source =
                    freshness == Freshness.CONFIRMED ? primary() : localDatabase(node.engine(), DATABASE);
            return query.apply(source.getCollection(PREFIX + name)).into(new ArrayList<>());
        } catch (MongoException | EngineException | IllegalStateException e) {
            throw new ProblemException(Problem.unavailable("cannot read the cluster's metadata: " + e.getMessage()));
        }
    }

    /** Returns a database for reads that need no primary. Throws like {@link LocalEngine#process}. */
    static MongoDatabase localDatabase(LocalEngine engine, String name) {
        return engine.process()
                .server()
                .client()
                .getDatabase(name)
                .withReadConcern(ReadConcern.LOCAL)
                .withTimeout(LocalEngine.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    <T> T onPrimary(String name, Function<MongoCollection<Document>, T> operation) {
        try {
            return operation.apply(
                    primary().getCollection(PREFIX + name).withTimeout(WRITE_TIMEOUT_SECONDS, TimeUnit.SECONDS));
        } catch (MongoException | IllegalStateException e) {
            throw new ProblemException(
                    Problem.unavailable("the primary did not confirm the operation: " + e.getMessage()));
        }
    }

    void inBackground(String name, Function<MongoCollection<Document>, ?> operation) {
        background.execute(() -> {
            try {
                onPrimary(name, operation);
            } catch (ProblemException e) {
                log.debug("a background write to {} failed: {}", name, e.toString());
            }
        });
    }

    /**
     * Changes or creates a document atomically, and returns the stored document.
     *
     * @param change edits the current document, or one that has only its ID; is called again after a conflict
     */
    Document modify(String name, String id, Consumer<Document> change) {
        return onPrimary(name, documents -> {
            for (int attempt = 0; attempt < MAX_CONFLICTS; attempt++) {
                Document found = documents.find(Filters.eq(id)).first();
                Document document = found == null ? new Document("_id", id) : found;
                Document unchanged = new Document("_id", id).append("revision", document.get("revision"));
                change.accept(document.append("revision", UUID.randomUUID().toString()));
                if (found == null
                        ? insert(documents, document)
                        : documents.replaceOne(unchanged, document).getMatchedCount() > 0) {
                    return document;
                }
            }
            throw new ProblemException(Problem.busy("too many concurrent changes of " + name));
        });
    }

    /** Inserts a document. Returns false if its ID exists. */
    static boolean insert(MongoCollection<Document> documents, Document document) {
        try {
            return documents.insertOne(document).wasAcknowledged();
        } catch (MongoWriteException e) {
            if (e.getError().getCategory() != ErrorCategory.DUPLICATE_KEY) {
                throw e;
            }
            return false;
        }
    }

    static byte[] sealed(Document document) {
        return document.get("sealed", Binary.class).getData();
    }

    @Override
    public synchronized void close() {
        closed = true;
        background.shutdownNow();
        client.close();
    }
}
