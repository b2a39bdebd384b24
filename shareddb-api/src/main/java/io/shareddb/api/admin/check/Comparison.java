package io.shareddb.api.admin.check;

import com.fasterxml.jackson.core.type.TypeReference;
import io.shareddb.api.admin.check.CheckCoordinator.NodeException;
import io.shareddb.api.admin.check.CheckReport.Difference;
import io.shareddb.api.admin.check.CheckReport.Skipped;
import io.shareddb.api.admin.monitor.ClusterView;
import io.shareddb.api.admin.monitor.NodeView;
import io.shareddb.api.admin.operation.Progress;
import io.shareddb.cluster.member.NodeKind;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.check.DatabaseObject;
import io.shareddb.engine.check.Fingerprint;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares all engines once. The first round reads every object in scope. Later rounds reread the objects that seemed
 * to differ, because a schema change may have reached one engine before another. Not thread-safe; methods block.
 */
final class Comparison {
    private static final Logger log = LoggerFactory.getLogger(Comparison.class);
    private static final int MAX_CONFIRMATION_ROUNDS = 2;
    private static final int MAX_ATTEMPTS = 2;
    private static final int BATCH_SIZE = 20;
    private static final int MAX_SUSPECTS = 10_000;
    private static final int MAX_LISTED = 100;
    private static final int MAX_ROW_SEARCHES = 10;

    private final Function<List<NodeView>, CheckCoordinator> coordinatorFactory;
    private final CheckScope scope;
    private final Progress progress;
    private final String leader;
    private final int dataNodeCount;
    private final List<NodeView> nodes = new ArrayList<>();
    private final Map<String, Integer> failures = new HashMap<>();
    private final Map<DatabaseObject, ChecksumVotes> suspects = new LinkedHashMap<>();
    private final List<Difference> differences = new ArrayList<>();
    private final List<Skipped> skipped = new ArrayList<>();
    private boolean sameSeries;
    private long scanSeq;
    private int tables;
    private long rows;
    private int remainingRowSearches = MAX_ROW_SEARCHES;

    private interface RoundTask {
        void run(CheckCoordinator coordinator, long seq) throws NodeException, InterruptedException;
    }

    Comparison(
            ClusterView cluster,
            Predicate<NodeView> included,
            CheckScope scope,
            Function<List<NodeView>, CheckCoordinator> coordinatorFactory,
            Progress progress) {
        this.scope = scope;
        this.coordinatorFactory = coordinatorFactory;
        this.progress = progress;
        for (NodeView node : dataNodes(cluster)) {
            if (included.test(node)) {
                nodes.add(node);
            } else {
                skipped.add(new Skipped("node", node.id(), "the node is " + node.state()));
            }
        }
        dataNodeCount = nodes.size() + skipped.size();
        leader = nodes.stream()
                .map(NodeView::id)
                .filter(node -> node.equals(cluster.leader()))
                .findFirst()
                .orElseThrow(() -> new ProblemException(Problem.unavailable("the cluster has no leader")));
    }

    static List<NodeView> dataNodes(ClusterView cluster) {
        return cluster.nodes().stream()
                .filter(node -> !node.hasKind(NodeKind.WITNESS))
                .toList();
    }

    /** Makes the report name the differing tables without their rows, which takes far fewer scans. */
    Comparison withoutRowSearch() {
        remainingRowSearches = 0;
        return this;
    }

    CheckReport run(Clock clock) throws InterruptedException {
        runRound(this::scan);
        for (int i = 0; i < MAX_CONFIRMATION_ROUNDS && !suspects.isEmpty(); i++) {
            runRound(this::confirm);
        }
        suspects.forEach((object, objectVotes) -> skipped.add(new Skipped(
                object.kind(),
                object.qualifiedName(),
                objectVotes.error().orElse("the object kept changing during the self-check"))));
        String outcome = skipped.isEmpty() ? "equal" : "incomplete";
        return new CheckReport(
                differences.isEmpty() ? outcome : "different",
                summary(),
                clock.instant().toString(),
                String.valueOf(scanSeq),
                nodes.stream().map(NodeView::id).toList(),
                tables,
                rows,
                differences.stream().limit(MAX_LISTED).toList(),
                skipped.stream().limit(MAX_LISTED).toList(),
                List.of());
    }

    /** Returns the nodes that belong to the majority in every difference. */
    List<NodeView> consistentNodes() {
        return nodes.stream()
                .filter(node -> differences.stream()
                        .allMatch(difference -> difference.majority().contains(node.id())))
                .toList();
    }

    /** Returns the compared nodes that are outside the majority in at least one difference. */
    List<NodeView> divergentNodes() {
        List<NodeView> consistent = consistentNodes();
        return nodes.stream().filter(node -> !consistent.contains(node)).toList();
    }

    private String summary() {
        String skippedNote = skipped.isEmpty() ? "" : " Not compared: " + formatCount(skipped.size(), "item") + ".";
        if (differences.isEmpty()) {
            return "No difference at transaction " + scanSeq + ": " + formatCount(nodes.size(), "node") + ", "
                    + formatCount(tables, "table") + ", " + formatCount(rows, "row") + "." + skippedNote;
        }
        return "Differences in " + formatCount(differences.size(), "object") + " on "
                + divergentNodes().stream().map(NodeView::id).collect(Collectors.joining(", ")) + "." + skippedNote;
    }

    private static String formatCount(long number, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
    }

    /** Runs {@code task} in a new round, and retries if a node fails. A follower that keeps failing is excluded. */
    private void runRound(RoundTask task) throws InterruptedException {
        while (true) {
            try (CheckCoordinator coordinator = coordinatorFactory.apply(nodes)) {
                Map<String, String> series = coordinator.runOnAll(new Step.Connect(), new TypeReference<>() {});
                sameSeries = Set.copyOf(series.values()).size() == 1;
                task.run(coordinator, coordinator.beginConsistentRead(leader));
                return;
            } catch (NodeException e) {
                log.info("a self-check round failed: node={} reason={}", e.node(), e.getMessage());
                if (failures.merge(e.node(), 1, Integer::sum) >= MAX_ATTEMPTS) {
                    if (e.node().equals(leader)) {
                        throw e.asProblem();
                    }
                    nodes.removeIf(node -> node.id().equals(e.node()));
                    skipped.add(new Skipped("node", e.node(), String.valueOf(e.getMessage())));
                    failures.clear(); // Other nodes may have failed only because they waited for this one.
                }
            }
        }
    }

    private void scan(CheckCoordinator coordinator, long seq) throws NodeException, InterruptedException {
        scanSeq = seq;
        suspects.clear();
        rows = 0;
        Set<DatabaseObject> objects = new TreeSet<>(Comparator.comparing(DatabaseObject::database)
                .thenComparing(DatabaseObject::name)
                .thenComparing(DatabaseObject::kind));
        for (NodeView node : nodes) {
            objects.addAll(
                    coordinator.runOn(node.id(), new Step.ListObjects(), new TypeReference<List<DatabaseObject>>() {}));
        }
        objects.removeIf(object -> !scope.includes(object));
        tables = (int)
                objects.stream().filter(object -> object.kind().equals("table")).count();
        progress.phase("Comparing " + formatCount(tables, "table") + " at transaction " + seq);
        int done = 0;
        for (List<DatabaseObject> batch : batches(objects)) {
            collectVotes(coordinator, batch).forEach((object, objectVotes) -> {
                rows += objectVotes.maxRows();
                if (!objectVotes.isUnanimous()) {
                    suspects.put(object, objectVotes);
                }
            });
            if (suspects.size() > MAX_SUSPECTS) {
                throw new ProblemException(
                        Problem.conflict("more than " + formatCount(MAX_SUSPECTS, "object") + " differ"));
            }
            done += batch.size();
            progress.percent(99.0 * done / objects.size());
        }
    }

    private void confirm(CheckCoordinator coordinator, long seq) throws NodeException, InterruptedException {
        progress.phase("Rechecking " + formatCount(suspects.size(), "object") + " at transaction " + seq);
        for (List<DatabaseObject> batch : batches(suspects.keySet())) {
            Map<DatabaseObject, ChecksumVotes> votesByObject = collectVotes(coordinator, batch);
            List<DatabaseObject> nonTransactional = votesByObject.entrySet().stream()
                    .filter(entry -> !entry.getValue().isTransactional())
                    .map(Map.Entry::getKey)
                    .toList();
            List<DatabaseObject> changed = coordinator.runOn(
                    leader, new Step.FindChanged(batch, nonTransactional, seq), new TypeReference<>() {});
            for (var entry : votesByObject.entrySet()) {
                DatabaseObject object = entry.getKey();
                ChecksumVotes objectVotes = entry.getValue();
                ChecksumVotes earlier = Objects.requireNonNull(suspects.put(object, objectVotes));
                rows += objectVotes.maxRows() - earlier.maxRows(); // An earlier read may have failed.
                if (objectVotes.isUnanimous()) {
                    suspects.remove(object);
                } else if (objectVotes.confirms(earlier) && !changed.contains(object)) {
                    differences.add(describe(coordinator, seq, object, objectVotes));
                    suspects.remove(object);
                }
            }
        }
    }

    private Difference describe(
            CheckCoordinator coordinator, long seq, DatabaseObject object, ChecksumVotes objectVotes)
            throws InterruptedException {
        boolean rowsDiffer = objectVotes.differingAspect().equals("rows");
        RowSearch.Result found = new RowSearch.Result(List.of(), rowsDiffer);
        if (rowsDiffer && remainingRowSearches-- > 0) {
            try {
                found = RowSearch.search(coordinator, object, objectVotes.maxRows());
            } catch (NodeException e) {
                log.info("cannot locate the differing rows: node={} reason={}", e.node(), e.getMessage());
            }
        }
        List<String> majority = objectVotes.majority(dataNodeCount);
        List<String> minority = objectVotes.votes().keySet().stream()
                .filter(node -> !majority.contains(node))
                .toList();
        return new Difference(
                object.kind(),
                object.qualifiedName(),
                objectVotes.differingAspect(),
                String.valueOf(seq),
                majority,
                minority,
                found.rows(),
                found.more());
    }

    /**
     * Collects each node's fingerprints of {@code objects}. Definitions are ignored if the engines belong to different
     * series, because each series formats the same definition differently.
     */
    private Map<DatabaseObject, ChecksumVotes> collectVotes(CheckCoordinator coordinator, List<DatabaseObject> objects)
            throws NodeException, InterruptedException {
        List<DatabaseObject> withRows =
                objects.stream().filter(scope::includesRows).toList();
        Map<String, List<Fingerprint>> responses =
                coordinator.runOnAll(new Step.Fingerprints(objects, withRows), new TypeReference<>() {});
        Map<DatabaseObject, ChecksumVotes> votesByObject = new LinkedHashMap<>();
        for (int i = 0; i < objects.size(); i++) {
            Map<String, Fingerprint> votes = new TreeMap<>();
            for (var response : responses.entrySet()) {
                Fingerprint vote = response.getValue().get(i);
                votes.put(response.getKey(), sameSeries ? vote : vote.withoutDefinition());
            }
            votesByObject.put(objects.get(i), new ChecksumVotes(votes));
        }
        return votesByObject;
    }

    private static List<List<DatabaseObject>> batches(Collection<DatabaseObject> objects) {
        List<DatabaseObject> all = List.copyOf(objects);
        return Stream.iterate(0, from -> from < all.size(), from -> from + BATCH_SIZE)
                .map(from -> all.subList(from, Math.min(from + BATCH_SIZE, all.size())))
                .toList();
    }
}
