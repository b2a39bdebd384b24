package io.shareddb.cluster.bootstrap;

import io.shareddb.cluster.discovery.Discovery;
import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.MemberDirectory;
import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.cluster.member.StateStore;
import io.shareddb.cluster.peer.PeerClient;
import io.shareddb.cluster.peer.PeerException;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.log.NodeId;
import io.shareddb.log.io.Failures;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Requests a report from every address at which a peer may be running. Not thread-safe. */
final class PeerScanner {
    private static final Logger log = LoggerFactory.getLogger(PeerScanner.class);

    private final LocalNode localNode;
    private final Member self;
    private final String clusterName;
    private final Discovery discovery;
    private final PeerClient client;
    private final StateStore store;
    private final Map<PeerAddress, String> problems = new LinkedHashMap<>(); // From the last scan.
    private final Set<String> loggedProblems = new LinkedHashSet<>();

    PeerScanner(
            LocalNode localNode,
            Member self,
            String clusterName,
            Discovery discovery,
            PeerClient client,
            StateStore store) {
        this.localNode = localNode;
        this.self = self;
        this.clusterName = clusterName;
        this.discovery = discovery;
        this.client = client;
        this.store = store;
    }

    /** Returns the reports of all responding peers by id, excluding this node and nodes of other clusters. */
    Map<NodeId, PeerReport> scan() {
        Set<PeerAddress> addresses = new LinkedHashSet<>(discovery.addresses());
        localNode
                .acceptedPlan()
                .ifPresent(plan -> plan.members().forEach(member -> addresses.add(member.clusterAddress())));
        if (localNode.isRejoining()) {
            MemberDirectory.load(store)
                    .ifPresent(members -> members.forEach(member -> addresses.add(member.clusterAddress())));
        }
        addresses.remove(self.clusterAddress());
        Map<PeerAddress, CompletableFuture<PeerReport>> requests = new LinkedHashMap<>();
        addresses.forEach(
                address -> requests.put(address, client.fetchReport(address).toCompletableFuture()));
        problems.clear();
        Map<NodeId, PeerReport> reports = new TreeMap<>();
        requests.forEach((address, request) -> {
            try {
                PeerReport report = request.join();
                if (!report.clusterName().equals(clusterName)) {
                    recordProblem(
                            address,
                            new PeerException(
                                    PeerException.Reason.REFUSED,
                                    "belongs to the cluster '" + report.clusterName()
                                            + "', but this node has CLUSTER_NAME '" + clusterName + "'"));
                } else if (!report.member().id().equals(self.id())) {
                    reports.put(report.member().id(), report);
                } else if (report.member().clusterPort() != self.clusterPort()) {
                    recordProblem(
                            address,
                            new PeerException(
                                    PeerException.Reason.REFUSED,
                                    "has the id of this node, " + self.id() + " (was the data directory copied?)"));
                }
            } catch (CompletionException e) {
                recordProblem(address, Failures.unwrap(e));
            }
        });
        return reports;
    }

    /** Records why a peer is unusable. Logs the problem once, unless the peer is merely unreachable. */
    void recordProblem(PeerAddress address, Throwable problem) {
        String text = String.valueOf(problem.getMessage());
        problems.put(address, text);
        boolean expected = problem instanceof PeerException peer && peer.reason() == PeerException.Reason.UNREACHABLE;
        if (!expected && loggedProblems.add(address + text)) {
            log.warn("{} ignores the node at {}: {}", self.id(), address, text);
        }
    }

    /** Returns a message suffix that lists the unusable peers, or an empty string if there are none. */
    String describeProblems() {
        return problems.isEmpty() ? "" : "; unusable peers: " + problems;
    }
}
