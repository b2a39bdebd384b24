package io.shareddb.proxy.mongodb.admin;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Sorts;
import com.mongodb.client.model.Updates;
import io.shareddb.engine.admin.Freshness;
import io.shareddb.engine.metadata.MetadataStore;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.bson.Document;

/** Stores the metadata in replicated collections, which the first write creates. Thread-safe. */
record MongoMetadataStore(MetadataDatabase database) implements MetadataStore {
    @Override
    public TokenRecords tokens() {
        return new Tokens(database);
    }

    @Override
    public LogoutRecords logouts() {
        return new Logouts(database);
    }

    @Override
    public IdempotencyRecords idempotencyKeys() {
        return new Requests(database);
    }

    @Override
    public MetadataStore.SecretRecords secrets() {
        return new SecretCollection(database);
    }

    @Override
    public MetadataStore.AuditRecords audit() {
        return new AuditCollection(database);
    }

    @Override
    public void close() {
        database.close();
    }

    private record Tokens(MetadataDatabase database) implements TokenRecords {
        private static final String NAME = "tokens";

        @Override
        public List<Token> list() {
            return database.read(NAME, tokens -> tokens.find().sort(Sorts.descending("created"))).stream()
                    .map(Tokens::read)
                    .toList();
        }

        @Override
        public Optional<Token> find(String hash, Freshness freshness) {
            return database.read(NAME, freshness, tokens -> tokens.find(Filters.eq(hash))).stream()
                    .findFirst()
                    .map(Tokens::read);
        }

        private static Token read(Document token) {
            return new Token(
                    token.getString("id"),
                    token.getString("name"),
                    token.getString("scope"),
                    token.getString("createdBy"),
                    token.getLong("created"),
                    token.getLong("expires"),
                    token.get("used", 0L));
        }

        @Override
        public void add(String hash, Token token) {
            Document document = new Document("_id", hash)
                    .append("id", token.id())
                    .append("name", token.name())
                    .append("scope", token.scope())
                    .append("createdBy", token.createdBy())
                    .append("created", token.createdMillis())
                    .append("expires", token.expiresMillis());
            database.onPrimary(NAME, tokens -> tokens.insertOne(document));
        }

        @Override
        public void recordUse(String hash, long usedMillis) {
            database.inBackground(NAME, tokens -> tokens.updateOne(Filters.eq(hash), Updates.set("used", usedMillis)));
        }

        @Override
        public boolean delete(String id) {
            return database.onPrimary(
                    NAME, tokens -> tokens.deleteOne(Filters.eq("id", id)).getDeletedCount() > 0);
        }
    }

    private record Logouts(MetadataDatabase database) implements LogoutRecords {
        private static final String NAME = "logouts";

        @Override
        public void add(String sessionId, long expiresMillis, long nowMillis) {
            database.inBackground(NAME, logouts -> {
                MetadataDatabase.insert(logouts, new Document("_id", sessionId).append("expires", expiresMillis));
                return logouts.deleteMany(Filters.lt("expires", nowMillis));
            });
        }

        @Override
        public Map<String, Long> read(Freshness freshness) {
            return database.read(NAME, freshness, MongoCollection::find).stream()
                    .collect(Collectors.toMap(logout -> logout.getString("_id"), logout -> logout.getLong("expires")));
        }
    }

    private record Requests(MetadataDatabase database) implements IdempotencyRecords {
        private static final String NAME = "requests";

        @Override
        public boolean putIfAbsent(String id, byte[] ciphertext, long expiresMillis) {
            Document key = new Document("_id", id).append("sealed", ciphertext).append("expires", expiresMillis);
            return database.onPrimary(NAME, keys -> MetadataDatabase.insert(keys, key));
        }

        @Override
        public Optional<byte[]> find(String id) {
            return database.onPrimary(
                            NAME,
                            keys -> Optional.ofNullable(
                                    keys.find(Filters.eq(id)).first()))
                    .map(MetadataDatabase::sealed);
        }

        @Override
        public void update(String id, byte[] ciphertext) {
            database.onPrimary(NAME, keys -> keys.updateOne(Filters.eq(id), Updates.set("sealed", ciphertext)));
        }

        @Override
        public void delete(String id) {
            database.onPrimary(NAME, keys -> keys.deleteOne(Filters.eq(id)));
        }

        @Override
        public void deleteExpired(long nowMillis) {
            database.inBackground(NAME, keys -> keys.deleteMany(Filters.lt("expires", nowMillis)));
        }
    }
}
