package io.shareddb.cluster.bootstrap;

import io.shareddb.cluster.discovery.Discovery;
import io.shareddb.cluster.member.LocalNode;
import io.shareddb.cluster.member.Member;
import io.shareddb.cluster.member.MemberDirectory;
import io.shareddb.cluster.member.PeerAddress;
import io.shareddb.cluster.member.StateStore;
import io.shareddb.cluster.peer.Failures;
import io.shareddb.cluster.peer.PeerClient;
import io.shareddb.cluster.peer.PeerException;
import io.shareddb.cluster.peer.PeerReport;
import io.shareddb.log.NodeId;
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
final class PeerScan {
    private static final Logger log = LoggerFactory.getLogger(PeerScan.class);

    private final LocalNode local;
    private final Member own;
    private final String clusterName;
    private final Discovery discovery;
    private final PeerClient client;
    private final StateStore store;
    private final Map<PeerAddress, String> problems = new LinkedHashMap<>(); // From the last scan.
    private final Set<String> reported = new LinkedHashSet<>();

    PeerScan(
            LocalNode local, Member own, String clusterName, Discovery discovery, PeerClient client, StateStore store) {
        this.local = local;
        this.own = own;
        this.clusterName = clusterName;
        this.discovery = discovery;
        this.client = client;
        this.store = store;
    }

    /** Returns the reports of all responding peers by id, excluding this node and nodes of other clusters. */
    Map<NodeId, PeerReport> reports() {
        Set<PeerAddress> addresses = new LinkedHashSet<>(discovery.addresses());
        local.agreed().ifPresent(plan -> plan.members().forEach(member -> addresses.add(member.api())));
        if (local.returning()) {
            MemberDirectory.remembered(store)
                    .ifPresent(members -> members.forEach(member -> addresses.add(member.api())));
        }
        addresses.remove(own.api());
        Map<PeerAddress, CompletableFuture<PeerReport>> questions = new LinkedHashMap<>();
        addresses.forEach(
                address -> questions.put(address, client.report(address).toCompletableFuture()));
        problems.clear();
        Map<NodeId, PeerReport> reports = new TreeMap<>();
        questions.forEach((address, question) -> {
            try {
                PeerReport report = question.join();
                if (!report.clusterName().equals(clusterName)) {
                    note(
                            address,
                            new PeerException(
                                    PeerException.Reason.REFUSED,
                                    "belongs to the cluster '" + report.clusterName()
                                            + "', but this node has CLUSTER_NAME '" + clusterName + "'"));
                } else if (!report.member().id().equals(own.id())) {
                    reports.put(report.member().id(), report);
                } else if (report.member().apiPort() != own.apiPort()) {
                    note(
                            address,
                            new PeerException(
                                    PeerException.Reason.REFUSED,
                                    "has the id of this node, " + own.id() + " (was the data directory copied?)"));
                }
            } catch (CompletionException e) {
                note(address, Failures.cause(e));
            }
        });
        return reports;
    }

    /** Records why a peer is unusable. Logs the problem once, unless the peer is merely unreachable. */
    void note(PeerAddress address, Throwable problem) {
        String text = String.valueOf(problem.getMessage());
        problems.put(address, text);
        boolean expected = problem instanceof PeerException peer && peer.reason() == PeerException.Reason.UNREACHABLE;
        if (!expected && reported.add(address + text)) {
            log.warn("{} ignores the node at {}: {}", own.id(), address, text);
        }
    }

    /** Returns a message suffix that lists the unusable peers, or an empty string if there are none. */
    String problemText() {
        return problems.isEmpty() ? "" : "; unusable peers: " + problems;
    }
}
