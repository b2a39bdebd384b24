package io.shareddb.cluster.role.reconcile;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.shareddb.cluster.member.StateStore;
import org.jspecify.annotations.Nullable;

/**
 * The role state that must survive a restart, stored in {@code role.json}. Role thread only.
 *
 * <p>A reseed is recorded before the engine's data is modified, and the record is cleared when the snapshot is fully
 * loaded. A partly loaded engine therefore never serves clients.
 */
public final class PersistentRoleState {
    private static final String DOCUMENT_NAME = "role";

    private record Document(
            @Nullable String reseed,
            @Nullable String verified,
            @Nullable String unsyncedBoot,
            @Nullable String ahead,
            @Nullable Long haltedAfter,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Replay replay) {
        static final Document EMPTY = new Document(null, null, null, null, null, null);
    }

    /**
     * The part of the history that a new or reseeded engine must apply before it has the cluster's data.
     *
     * @param untilSeq the last transaction that was committed when the engine was ready to apply
     * @param reseed whether the replay completes a reseed
     */
    public record Replay(long untilSeq, boolean reseed) {}

    private final StateStore store;
    private Document document;

    public PersistentRoleState(StateStore store) {
        this.store = store;
        this.document = store.readRecord(DOCUMENT_NAME, Document.class, "restore the file")
                .orElse(Document.EMPTY);
    }

    /** Returns the reason why the engine must be reseeded, or null if no reseed is pending. */
    public @Nullable String reseedReason() {
        return document.reseed();
    }

    /** Returns the engine's last local transaction that was found in the history, or null for none. */
    public @Nullable String lastVerifiedTransaction() {
        return document.verified();
    }

    public void startReseed(String reason) {
        save(new Document(reason, null, null, null, null, null));
    }

    /** Records that the engine is loaded, and has yet to apply the history up to {@code committedSeq}. */
    public void finishReseed(long committedSeq) {
        save(new Document(null, null, null, null, null, new Replay(committedSeq, true)));
    }

    /** Returns the replay that the engine has not completed, or null. */
    public @Nullable Replay replay() {
        return document.replay();
    }

    public void setReplay(@Nullable Replay replay) {
        save(new Document(
                document.reseed(),
                document.verified(),
                document.unsyncedBoot(),
                document.ahead(),
                document.haltedAfter(),
                replay));
    }

    public void markVerified(String lastLocalTransaction) {
        save(new Document(
                document.reseed(),
                lastLocalTransaction,
                document.unsyncedBoot(),
                document.ahead(),
                document.haltedAfter(),
                document.replay()));
    }

    /**
     * Returns the last of the engine's extra transactions while they are being appended to the log, or null for none.
     */
    public @Nullable String lastAheadTransaction() {
        return document.ahead();
    }

    public void setLastAheadTransaction(@Nullable String last) {
        save(new Document(
                document.reseed(),
                document.verified(),
                document.unsyncedBoot(),
                last,
                document.haltedAfter(),
                document.replay()));
    }

    /**
     * Returns the id of the boot during which the engine committed as the leader without syncing. Returns null if there
     * was none, or if the engine has been synced since.
     */
    public @Nullable String unsyncedBootId() {
        return document.unsyncedBoot();
    }

    public void markUnsynced(String bootId) {
        save(new Document(
                document.reseed(),
                document.verified(),
                bootId,
                document.ahead(),
                document.haltedAfter(),
                document.replay()));
    }

    public void markSynced() {
        save(new Document(
                document.reseed(),
                document.verified(),
                null,
                document.ahead(),
                document.haltedAfter(),
                document.replay()));
    }

    /** Returns the engine's last transaction while its applier is left stopped after repeated failures, or null. */
    public @Nullable Long haltedAfter() {
        return document.haltedAfter();
    }

    public void setHaltedAfter(@Nullable Long seq) {
        save(new Document(
                document.reseed(),
                document.verified(),
                document.unsyncedBoot(),
                document.ahead(),
                seq,
                document.replay()));
    }

    private void save(Document next) {
        if (next.equals(document)) {
            return;
        }
        store.writeRecord(DOCUMENT_NAME, next);
        document = next;
    }
}
