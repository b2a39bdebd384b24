package io.shareddb.api.admin.access;

import io.shareddb.engine.admin.Freshness;
import io.shareddb.engine.metadata.MetadataStore.TokenRecords;
import io.shareddb.engine.metadata.MetadataStore.TokenRecords.Token;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Stores API tokens in memory. Thread-safe. */
public final class MemoryTokenRecords implements TokenRecords {
    private final Map<String, Token> byHash = new ConcurrentHashMap<>();

    @Override
    public List<Token> list() {
        return List.copyOf(byHash.values());
    }

    @Override
    public Optional<Token> find(String hash, Freshness freshness) {
        return Optional.ofNullable(byHash.get(hash));
    }

    @Override
    public void add(String hash, Token token) {
        byHash.put(hash, token);
    }

    @Override
    public void recordUse(String hash, long usedMillis) {}

    @Override
    public boolean delete(String id) {
        return byHash.values().removeIf(token -> token.id().equals(id));
    }
}
