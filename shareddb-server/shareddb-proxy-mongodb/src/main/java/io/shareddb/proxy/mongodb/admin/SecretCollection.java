package io.shareddb.proxy.mongodb.admin;

import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Sorts;
import io.shareddb.engine.metadata.MetadataStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.bson.Document;

/** Stores each secret as one document, which holds its versions, newest first. Thread-safe. */
record SecretCollection(MetadataDatabase database) implements MetadataStore.SecretRecords {
    private static final String NAME = "secrets";

    @Override
    public List<Summary> list() {
        return all().map(secret -> {
                    Document latest = versions(secret).get(0);
                    return new Summary(
                            secret.getString("_id"),
                            latest.getInteger("number"),
                            latest.getLong("changed"),
                            latest.getString("changedBy"),
                            latest.get("read", 0L),
                            latest.getString("readBy"));
                })
                .toList();
    }

    @Override
    public List<Version> allVersions() {
        return all().flatMap(SecretCollection::read).toList();
    }

    @Override
    public Optional<Version> find(String name, int version) {
        return database.find(NAME, name).stream()
                .flatMap(SecretCollection::read)
                .filter(found -> version == 0 || found.version() == version)
                .findFirst();
    }

    private Stream<Document> all() {
        return database.read(NAME, secrets -> secrets.find().sort(Sorts.ascending("_id"))).stream();
    }

    private static List<Document> versions(Document secret) {
        return secret.getList("versions", Document.class, List.of());
    }

    private static Stream<Version> read(Document secret) {
        return versions(secret).stream()
                .map(version -> new Version(
                        secret.getString("_id"),
                        version.getInteger("number"),
                        MetadataDatabase.sealed(version),
                        version.getString("changedBy"),
                        version.getLong("changed"),
                        version.get("read", 0L)));
    }

    @Override
    public int add(String name, int keptVersions, IntFunction<Content> content) {
        Document stored = database.modify(NAME, name, secret -> {
            List<Document> versions = new ArrayList<>(versions(secret));
            int number = versions.isEmpty() ? 1 : versions.get(0).getInteger("number") + 1;
            Content added = content.apply(number);
            Document version = new Document("number", number)
                    .append("sealed", added.sealed())
                    .append("changedBy", added.changedBy())
                    .append("changed", added.changedMillis());
            versions.add(0, version);
            secret.put("versions", versions.stream().limit(keptVersions).toList());
        });
        return versions(stored).get(0).getInteger("number");
    }

    @Override
    public void replaceCiphertext(String name, int version, byte[] sealed) {
        // The new revision keeps a concurrent add from restoring the old ciphertext.
        Document fields = new Document("versions.$.sealed", sealed)
                .append("revision", UUID.randomUUID().toString());
        database.onPrimary(NAME, secrets -> secrets.updateOne(select(name, version), new Document("$set", fields)));
    }

    @Override
    public void recordRead(String name, int version, String reader, long readMillis) {
        Document fields = new Document("versions.$.readBy", reader).append("versions.$.read", readMillis);
        database.inBackground(NAME, secrets -> secrets.updateOne(select(name, version), new Document("$set", fields)));
    }

    private static Document select(String name, int version) {
        return new Document("_id", name).append("versions.number", version);
    }

    @Override
    public boolean delete(String name) {
        return database.onPrimary(
                NAME, secrets -> secrets.deleteOne(Filters.eq(name)).getDeletedCount() > 0);
    }
}
