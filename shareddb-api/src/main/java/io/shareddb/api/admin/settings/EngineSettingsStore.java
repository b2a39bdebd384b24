package io.shareddb.api.admin.settings;

import io.shareddb.cluster.member.StateException;
import io.shareddb.cluster.member.StateStore;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's durable copy of the {@link StoredValues}. Thread-safe; only changes block. */
public final class EngineSettingsStore {

    private static final Logger log = LoggerFactory.getLogger(EngineSettingsStore.class);

    private static final String DOCUMENT = "engine-settings";

    /**
     * The stored document.
     *
     * @param adopting whether the values of this node's adopted engine have yet to become the cluster's
     */
    record Document(StoredValues values, boolean adopting) {}

    private final StateStore store;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile Document document; // Written under this object's lock.

    public EngineSettingsStore(StateStore store) {
        this.store = store;
        this.document = read(store);
    }

    private static Document read(StateStore store) {
        Document empty = new Document(StoredValues.NONE, false);
        try {
            return store.readRecord(DOCUMENT, Document.class, "the other nodes have a copy")
                    .orElse(empty);
        } catch (StateException e) { // The node serves no reads before it has the leader's copy.
            log.warn("cannot read the cluster's engine settings: {}", e.getMessage());
            return empty;
        }
    }

    public StoredValues values() {
        return document.values();
    }

    /** Stores the values that a rebuild has found, unless the new cluster has changed them already. */
    public void restore(Map<String, String> values) {
        update(stored -> stored.withInitial(values));
    }

    /** Records that this node's engine is being adopted, so that its values are carried over once it runs. */
    public void expectAdoption() {
        write(last -> new Document(last.values(), true));
    }

    boolean isAdopting() {
        return document.adopting();
    }

    void completeAdoption(Map<String, String> values) {
        write(last -> new Document(last.values().withInitial(values), false));
    }

    void update(UnaryOperator<StoredValues> change) {
        write(last -> new Document(change.apply(last.values()), last.adopting()));
    }

    /** Adds a listener for changes, which must not block. Its calls do not overlap. */
    synchronized void addListener(Runnable listener) {
        listeners.add(listener);
        listener.run();
    }

    private synchronized void write(UnaryOperator<Document> change) {
        Document next = change.apply(document);
        if (!next.equals(document)) {
            store.writeRecord(DOCUMENT, next);
            document = next;
            listeners.forEach(Runnable::run);
        }
    }
}
