package io.shareddb.engine.mongodb.managed;

import io.shareddb.engine.ReplicaSetEngine;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonValue;
import org.bson.Document;

/**
 * The configuration of a replica set, and the steps that make it equal to the cluster's membership. Immutable.
 *
 * <p>A member's host is the relative path of a Unix domain socket. Each engine resolves that path in its own working
 * directory, where its operator listens. A tag on each member names the cluster, so that a recovery is applied once.
 *
 * @see <a href="https://www.mongodb.com/docs/manual/reference/replica-configuration/">Replica set configuration</a>
 */
record ReplicaSetConfig(BsonDocument document) {
    static final String SET_NAME = "shareddb";

    private static final String CLUSTER_TAG = "cluster";
    private static final int MAX_VOTERS = 7;

    /** The operators start elections. The engines' own timer is only a fallback, which overload should not trigger. */
    private static final int ELECTION_TIMEOUT_MILLIS = 5_000;

    /** A new primary has all majority writes. It would otherwise wait for a silent member to learn about the rest. */
    private static final int CATCH_UP_TIMEOUT_MILLIS = 200;

    static String host(NodeId node) {
        return "./" + node + ".sock";
    }

    static ReplicaSetConfig initial(String cluster, Members members) {
        Document settings = new Document("electionTimeoutMillis", ELECTION_TIMEOUT_MILLIS)
                .append("heartbeatIntervalMillis", ReplicaSetEngine.HEARTBEAT_INTERVAL.toMillis())
                .append("catchUpTimeoutMillis", CATCH_UP_TIMEOUT_MILLIS)
                .append("catchUpTakeoverDelayMillis", -1);
        Document empty = new Document("_id", SET_NAME)
                .append("version", 0)
                .append("members", List.of())
                .append("settings", settings);
        return new ReplicaSetConfig(empty.toBsonDocument()).replacedBy(cluster, members);
    }

    /** Returns the ID of the cluster that wrote this configuration. */
    String cluster() {
        return members().get(0).getDocument("tags").getString(CLUSTER_TAG).getValue();
    }

    /** Returns a configuration with exactly the given members, which may be more than one safe step away. */
    ReplicaSetConfig replacedBy(String cluster, Members wanted) {
        List<BsonDocument> members = new ArrayList<>();
        for (NodeId node : wanted.all()) {
            int id = find(node).map(ReplicaSetConfig::id).orElse(unusedId() + members.size());
            members.add(member(id, node, cluster, wanted.isVoter(node) && hasFreeVote(members)));
        }
        return with(members);
    }

    /**
     * Returns the configuration after one removal, addition, promotion or demotion, or empty if none is possible now.
     * The engine allows only one voter to change at a time.
     *
     * @param healthy the hosts that have copied the data, and may therefore receive a vote
     */
    Optional<ReplicaSetConfig> next(Members wanted, Set<String> healthy) {
        List<BsonDocument> members = new ArrayList<>(members());
        List<BsonDocument> kept =
                wanted.all().stream().flatMap(node -> find(node).stream()).toList();
        for (BsonDocument member : members()) {
            if (!kept.contains(member)) {
                members.remove(member);
                return Optional.of(with(members));
            }
        }
        for (NodeId node : wanted.all()) {
            BsonDocument member = find(node).orElse(null);
            if (member == null) {
                members.add(member(unusedId(), node, cluster(), false));
                return Optional.of(with(members));
            }
            if (wanted.isVoter(node) && !votes(member) && healthy.contains(host(node)) && hasFreeVote(members)) {
                members.set(members.indexOf(member), member(id(member), node, cluster(), true));
                return Optional.of(with(members));
            }
        }
        for (NodeId node : wanted.all()) {
            BsonDocument member = find(node).orElseThrow();
            if (!wanted.isVoter(node) && votes(member)) {
                members.set(members.indexOf(member), member(id(member), node, cluster(), false));
                return Optional.of(with(members));
            }
        }
        return Optional.empty();
    }

    /** Returns whether no step remains, even after all members have copied the data. */
    boolean matches(Members wanted) {
        return next(wanted, wanted.all().stream().map(ReplicaSetConfig::host).collect(Collectors.toSet()))
                .isEmpty();
    }

    /** Returns whether the given hosts are a majority of the voters. */
    boolean hasQuorum(Set<String> hosts) {
        List<BsonDocument> voters =
                members().stream().filter(ReplicaSetConfig::votes).toList();
        return 2
                        * voters.stream()
                                .filter(voter ->
                                        hosts.contains(voter.getString("host").getValue()))
                                .count()
                > voters.size();
    }

    private List<BsonDocument> members() {
        return document.getArray("members").stream().map(BsonValue::asDocument).toList();
    }

    private Optional<BsonDocument> find(NodeId node) {
        return members().stream()
                .filter(member -> member.getString("host").getValue().equals(host(node)))
                .findFirst();
    }

    private int unusedId() {
        return members().stream().mapToInt(ReplicaSetConfig::id).max().orElse(0) + 1;
    }

    private static int id(BsonDocument member) {
        return member.getNumber("_id").intValue();
    }

    private static boolean votes(BsonDocument member) {
        return member.getNumber("votes").intValue() > 0;
    }

    private static boolean hasFreeVote(List<BsonDocument> members) {
        return members.stream().filter(ReplicaSetConfig::votes).count() < MAX_VOTERS;
    }

    private static BsonDocument member(int id, NodeId node, String cluster, boolean votes) {
        return new Document("_id", id)
                .append("host", host(node))
                .append("votes", votes ? 1 : 0)
                .append("priority", votes ? 1 : 0)
                .append("tags", new Document(CLUSTER_TAG, cluster))
                .toBsonDocument();
    }

    private ReplicaSetConfig with(List<BsonDocument> members) {
        BsonDocument next = document.clone()
                .append("members", new BsonArray(members))
                .append("version", new BsonInt32(document.getNumber("version").intValue() + 1));
        next.remove("term");
        return new ReplicaSetConfig(next);
    }

    @Override
    public String toString() {
        return members().stream()
                .map(member -> member.getString("host").getValue() + (votes(member) ? "" : " (no vote)"))
                .collect(Collectors.joining(", "));
    }
}
