package io.shareddb.proxy.mongodb.admin;

import com.mongodb.client.model.Filters;
import com.mongodb.client.model.ReplaceOneModel;
import com.mongodb.client.model.ReplaceOptions;
import com.mongodb.client.model.Sorts;
import io.shareddb.engine.metadata.MetadataStore;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.bson.Document;
import org.bson.conversions.Bson;

/**
 * Stores the audit log. The head's document also holds the latest batch, so that one write commits both. The next
 * append first copies that batch to the collection of entries. Thread-safe.
 */
record AuditCollection(MetadataDatabase database) implements MetadataStore.AuditRecords {
    private static final String ENTRIES = "audit";
    private static final String HEAD = "audit_head";

    @Override
    public Head head() {
        return database.find(HEAD, HEAD).map(AuditCollection::readHead).orElse(Head.NONE);
    }

    @Override
    public void append(Function<Head, Batch> batch) {
        database.modify(HEAD, HEAD, head -> {
            List<ReplaceOneModel<Document>> copies = latestBatch(head)
                    .map(entry -> new ReplaceOneModel<>(
                            Filters.eq(entry.getLong("_id")), entry, new ReplaceOptions().upsert(true)))
                    .toList();
            if (!copies.isEmpty()) {
                database.onPrimary(ENTRIES, entries -> entries.bulkWrite(copies));
            }
            Batch next = batch.apply(readHead(head));
            writeHead(head, next.head());
            head.put(
                    "batch",
                    next.entries().stream().map(AuditCollection::writeEntry).toList());
        });
    }

    @Override
    public void updateHead(UnaryOperator<Head> update) {
        database.modify(HEAD, HEAD, head -> writeHead(head, update.apply(readHead(head))));
    }

    @Override
    public List<Entry> before(long number, int limit) {
        return select(Filters.lt("_id", number), Sorts.descending("_id"), limit)
                .headMap(number, false)
                .descendingMap()
                .values()
                .stream()
                .limit(limit)
                .toList();
    }

    @Override
    public List<Entry> after(long number, int limit) {
        return select(Filters.gt("_id", number), Sorts.ascending("_id"), limit).tailMap(number, false).values().stream()
                .limit(limit)
                .toList();
    }

    /** Reads the head first, so that a concurrent append cannot hide a batch. */
    private NavigableMap<Long, Entry> select(Bson filter, Bson order, int limit) {
        Stream<Document> latest = database.find(HEAD, HEAD).stream().flatMap(AuditCollection::latestBatch);
        List<Document> copied = database.read(
                ENTRIES, entries -> entries.find(filter).sort(order).limit(limit));
        NavigableMap<Long, Entry> found = new TreeMap<>();
        Stream.concat(latest, copied.stream())
                .map(entry -> new Entry(entry.getLong("_id"), entry.getString("hash"), entry.getString("text")))
                .forEach(entry -> found.put(entry.number(), entry));
        return found;
    }

    private static Stream<Document> latestBatch(Document head) {
        return head.getList("batch", Document.class, List.of()).stream();
    }

    private static Document writeEntry(Entry entry) {
        return new Document("_id", entry.number()).append("hash", entry.hash()).append("text", entry.text());
    }

    private static Head readHead(Document head) {
        return head.containsKey("number")
                ? new Head(head.getLong("number"), head.getString("hash"), MetadataDatabase.sealed(head))
                : Head.NONE;
    }

    private static void writeHead(Document document, Head head) {
        document.append("number", head.number()).append("hash", head.hash()).append("sealed", head.seal());
    }
}
