package io.shareddb.cluster.member;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the current addresses of the members. The Raft log decides which nodes are members. Each member reports its
 * own address, peers forward it, and this class persists it. Thread-safe; reads do not block.
 */
public final class MemberDirectory {
    private static final String MEMBERS = "members";

    private record Document(List<Member> members) {}

    private final String clusterId;
    private final NodeId own;
    private final StateStore store;
    private volatile Map<NodeId, Member> known; // Immutable; replaced while holding this.
    private volatile @Nullable Set<NodeId> current; // The members according to the Raft log; initially null.

    /**
     * Creates a directory from the persisted addresses or, if there are none, from the initial membership.
     *
     * @param own this node with its current address, which may differ from the persisted one
     */
    public MemberDirectory(Membership formation, Member own, StateStore store) {
        this.clusterId = formation.clusterId();
        this.own = own.id();
        this.store = store;
        Map<NodeId, Member> start = new TreeMap<>();
        remembered(store).orElse(formation.members()).forEach(member -> start.put(member.id(), member));
        start.put(own.id(), own);
        this.known = Collections.unmodifiableMap(start);
    }

    /** Returns the persisted members and their addresses, or empty if none were ever persisted. */
    public static Optional<List<Member>> remembered(StateStore store) {
        return store.read(MEMBERS).map(json -> {
            try {
                return ClusterJson.mapper().readValue(json, Document.class).members();
            } catch (JsonProcessingException e) {
                throw new StateException(store.describe(MEMBERS) + ": unsupported format (delete the file)", e);
            }
        });
    }

    /** Persists the members and their addresses. A joining node uses this to store the list that it receives. */
    public static void remember(StateStore store, Collection<Member> members) {
        try {
            store.write(MEMBERS, ClusterJson.mapper().writeValueAsString(new Document(List.copyOf(members))));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("records of strings and numbers are always JSON", e);
        }
    }

    public String clusterId() {
        return clusterId;
    }

    /** Returns the member or joining node with the given id, if its address is known. */
    public Optional<Member> member(NodeId id) {
        return Optional.ofNullable(known.get(id));
    }

    /** Returns a copy of all members whose address is known, ordered by id. */
    public List<Member> members() {
        Set<NodeId> ids = current;
        return known.values().stream()
                .filter(member ->
                        ids == null || ids.contains(member.id()) || member.id().equals(own))
                .toList();
    }

    /** Returns a copy of all members except {@code own}. */
    public Collection<Member> others(NodeId own) {
        return members().stream().filter(member -> !member.id().equals(own)).toList();
    }

    /**
     * Records the address that a member reported for itself. Reports from non-members are ignored.
     *
     * @return whether a known address has changed
     */
    public boolean update(Member said) {
        Member before = known.get(said.id());
        if (before == null) {
            heard(said);
            return false;
        }
        return !before.equals(said) && put(said);
    }

    /** Records a member's address as reported by another node, unless an address is already known. */
    public void heard(Member member) {
        Set<NodeId> ids = current;
        if (!known.containsKey(member.id()) && ids != null && ids.contains(member.id())) {
            put(member);
        }
    }

    /** Records the address of a node that is about to become a member. */
    public void expect(Member member) {
        put(member);
    }

    private synchronized boolean put(Member member) {
        if (member.equals(known.get(member.id()))) {
            return false;
        }
        Map<NodeId, Member> next = new TreeMap<>(known);
        next.put(member.id(), member);
        replace(next);
        return true;
    }

    /** Applies the current membership of the Raft log, and drops the addresses of removed nodes. */
    public synchronized void follow(Members members) {
        Set<NodeId> before = current;
        Set<NodeId> now = Set.copyOf(members.all());
        if (now.equals(before)) {
            return;
        }
        current = now;
        Map<NodeId, Member> next = new TreeMap<>(known);
        next.keySet().removeIf(id -> before != null && before.contains(id) && !now.contains(id) && !id.equals(own));
        if (next.size() != known.size()) {
            replace(next);
        }
    }

    private void replace(Map<NodeId, Member> next) {
        known = Collections.unmodifiableMap(next);
        remember(store, next.values());
    }
}
