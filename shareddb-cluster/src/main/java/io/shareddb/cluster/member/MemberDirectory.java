package io.shareddb.cluster.member;

import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the current addresses of the members. The Raft log decides which nodes are members. Each member reports its
 * own address, peers forward it, and this class persists it. Thread-safe; reads do not block.
 */
public final class MemberDirectory {
    private static final Logger log = LoggerFactory.getLogger(MemberDirectory.class);
    private static final String DOCUMENT_NAME = "members";

    private record Document(List<Member> members) {}

    private final String clusterId;
    private final NodeId selfId;
    private final StateStore store;
    private volatile Map<NodeId, Member> membersById; // Immutable; replaced while holding this.
    private volatile @Nullable Set<NodeId> memberIds; // The members according to the Raft log; initially null.
    private volatile List<Member> members; // Derived from both. Periodic tasks read it many times per second.

    /**
     * Creates a directory from the persisted addresses or, if there are none, from the initial membership.
     *
     * @param self this node with its current address, which may differ from the persisted one
     */
    public MemberDirectory(Membership formation, Member self, StateStore store) {
        this.clusterId = formation.clusterId();
        this.selfId = self.id();
        this.store = store;
        Map<NodeId, Member> initial = new TreeMap<>();
        load(store).orElse(formation.members()).forEach(member -> initial.put(member.id(), member));
        initial.put(self.id(), self);
        this.membersById = Collections.unmodifiableMap(initial);
        this.members = List.copyOf(initial.values());
    }

    /** Returns the persisted members and their addresses, or empty if none were ever persisted. */
    public static Optional<List<Member>> load(StateStore store) {
        return store.readRecord(DOCUMENT_NAME, Document.class, "delete the file")
                .map(Document::members);
    }

    /** Persists the members and their addresses. A joining node uses this to store the list that it receives. */
    public static void save(StateStore store, Collection<Member> members) {
        store.writeRecord(DOCUMENT_NAME, new Document(List.copyOf(members)));
    }

    public String clusterId() {
        return clusterId;
    }

    /** Returns the member or joining node with the given id, if its address is known. */
    public Optional<Member> member(NodeId id) {
        return Optional.ofNullable(membersById.get(id));
    }

    /** Returns all members whose address is known, ordered by id. */
    public List<Member> members() {
        return members;
    }

    private void updateMembers() {
        Set<NodeId> ids = memberIds;
        members = membersById.values().stream()
                .filter(member ->
                        ids == null || ids.contains(member.id()) || member.id().equals(selfId))
                .toList();
    }

    /** Returns a copy of all members except {@code excluded}. */
    public Collection<Member> others(NodeId excluded) {
        List<Member> others = new ArrayList<>(members);
        others.removeIf(member -> member.id().equals(excluded));
        return others;
    }

    /** Records the address that a member reported for itself. Reports from non-members are ignored. */
    public void update(Member reported) {
        Member before = membersById.get(reported.id());
        if (before == null) {
            addIfAbsent(reported);
        } else if (!before.equals(reported) && put(reported)) {
            log.info("{} moved: {}", reported.id(), reported);
        }
    }

    /** Records a member's address as reported by another node, unless an address is already known. */
    public void addIfAbsent(Member member) {
        Set<NodeId> ids = memberIds;
        if (!membersById.containsKey(member.id()) && ids != null && ids.contains(member.id())) {
            put(member);
        }
    }

    /** Records the address of a node that is about to become a member. */
    public void addJoining(Member member) {
        put(member);
    }

    /** Returns whether more than the instance has changed. The restart of a peer must not need this node's disk. */
    private synchronized boolean put(Member member) {
        Map<NodeId, Member> next = new TreeMap<>(membersById);
        Member before = next.put(member.id(), member);
        replace(next);
        if (before != null && before.withInstance(member.instance()).equals(member)) {
            return false;
        }
        save(store, next.values());
        return true;
    }

    /** Applies the current membership of the Raft log, and drops the addresses of removed nodes. */
    public synchronized void applyMembership(Members members) {
        Set<NodeId> before = memberIds;
        Set<NodeId> newIds = Set.copyOf(members.all());
        if (newIds.equals(before)) {
            return;
        }
        memberIds = newIds;
        updateMembers();
        Map<NodeId, Member> next = new TreeMap<>(membersById);
        next.keySet()
                .removeIf(id -> before != null && before.contains(id) && !newIds.contains(id) && !id.equals(selfId));
        if (next.size() != membersById.size()) {
            replace(next);
            save(store, next.values());
        }
    }

    private void replace(Map<NodeId, Member> next) {
        membersById = Collections.unmodifiableMap(next);
        updateMembers();
    }
}
