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
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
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
import java.util.regex.Pattern;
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

    /** A batch of small objects grows to this size, which saves requests and queries. Progress stays visible. */
    private static final int MAX_BATCH_SIZE = 320;

    private static final Duration QUICK_BATCH = Duration.ofSeconds(2);
    private static final int MAX_SUSPECTS = 10_000;
    private static final int MAX_LISTED = 100;
    private static final int MAX_ROW_SEARCHES = 10;
    private static final Pattern SERIES = Pattern.compile("^(\\d+[.]\\d+).*");

    private final Function<List<NodeView>, CheckCoordinator> coordinatorFactory;
    private final CheckScope scope;
    private final Progress progress;
    private final String leader;
    private final String leaderMemberId;
    private final int dataNodeCount;
    private final Set<String> quarantined = new HashSet<>();
    private final List<NodeView> nodes = new ArrayList<>();
    private final Map<String, Integer> failures = new HashMap<>();
    private final Map<DatabaseObject, ChecksumVotes> suspects = new LinkedHashMap<>();
    private final List<Difference> differences = new ArrayList<>();
    private final List<Skipped> skipped = new ArrayList<>();
    private final Map<DatabaseObject, ChecksumVotes> differingVotes = new LinkedHashMap<>();
    private Map<String, String> versions = Map.of();
    private boolean quarantines = true;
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
        NodeView leading = nodes.stream()
                .filter(node -> node.id().equals(cluster.leader()))
                .findFirst()
                .orElseThrow(() -> new ProblemException(Problem.unavailable("the cluster has no leader")));
        leader = leading.id();
        leaderMemberId = leading.memberId();
    }

    static List<NodeView> dataNodes(ClusterView cluster) {
        return cluster.nodes().stream()
                .filter(node -> !node.hasKind(NodeKind.WITNESS))
                .toList();
    }

    /**
     * Makes the report name the differing tables without their rows, which takes far fewer scans, and leaves all
     * consequences to the caller.
     */
    Comparison onlyReporting() {
        remainingRowSearches = 0;
        quarantines = false;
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

    /** Returns the complete result of {@link #run}. */
    Findings findings() {
        return new Findings(
                List.copyOf(nodes),
                leader,
                dataNodeCount,
                Map.copyOf(differingVotes),
                skipped.stream()
                        .filter(item -> !item.kind().equals("node"))
                        .map(Skipped::name)
                        .collect(Collectors.toSet()));
    }

    private String summary() {
        String skippedNote = skipped.isEmpty() ? "" : " Not compared: " + formatCount(skipped.size(), "item") + ".";
        if (differences.isEmpty()) {
            return "No difference at transaction " + scanSeq + ": " + formatCount(nodes.size(), "node") + ", "
                    + formatCount(tables, "table") + ", " + formatCount(rows, "row") + "." + skippedNote;
        }
        String outsiders = nodes.stream()
                .map(NodeView::id)
                .filter(node -> differences.stream()
                        .anyMatch(difference -> difference.minority().contains(node)))
                .collect(Collectors.joining(", "));
        return "Differences in " + formatCount(differences.size(), "object") + " on " + outsiders + "." + skippedNote;
    }

    private static String formatCount(long number, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
    }

    /** Runs {@code task} in a new round, and retries if a node fails. A follower that keeps failing is excluded. */
    private void runRound(RoundTask task) throws InterruptedException {
        while (true) {
            try (CheckCoordinator coordinator = coordinatorFactory.apply(nodes)) {
                versions = coordinator.runOnAll(new Step.Connect(), new TypeReference<>() {});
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
        List<DatabaseObject> all = List.copyOf(objects);
        int batchSize = BATCH_SIZE;
        for (int done = 0; done < all.size(); ) {
            List<DatabaseObject> batch = all.subList(done, Math.min(done + batchSize, all.size()));
            long startNanos = System.nanoTime();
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
            boolean quick = System.nanoTime() - startNanos < QUICK_BATCH.toNanos();
            batchSize = Math.clamp(quick ? 2L * batchSize : batchSize / 2, BATCH_SIZE, MAX_BATCH_SIZE);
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
                    recordDifference(coordinator, seq, object, objectVotes);
                    suspects.remove(object);
                }
            }
        }
    }

    /** Another release may print an equal definition differently, so its definition proves no difference. */
    private void recordDifference(CheckCoordinator coordinator, long seq, DatabaseObject object, ChecksumVotes all)
            throws InterruptedException {
        Set<String> ofOtherReleases = versions.keySet().stream()
                .filter(node -> !Objects.equals(versions.get(node), versions.get(leader)))
                .collect(Collectors.toSet());
        ChecksumVotes votes = all.withDefinitionOf(leader, ofOtherReleases);
        if (votes.isUnanimous()) {
            skipped.add(new Skipped(
                    object.kind(),
                    object.qualifiedName(),
                    "engines of different versions print different definitions; check again after the upgrade"));
            return;
        }
        differingVotes.put(object, votes);
        if (quarantines) {
            quarantine(coordinator, object, votes);
        }
        differences.add(describe(coordinator, seq, object, votes));
    }

    /** Precedes the search for the rows, so that clients get one answer as early as possible. */
    private void quarantine(CheckCoordinator coordinator, DatabaseObject object, ChecksumVotes votes)
            throws InterruptedException {
        for (NodeView node : nodes) {
            if (!votes.agree(node.id(), leader) && quarantined.add(node.id())) {
                try {
                    Step step = new Step.Quarantine(leaderMemberId, Set.of(object.qualifiedName()));
                    coordinator.runOn(node.id(), step, new TypeReference<Boolean>() {});
                } catch (NodeException e) {
                    log.warn("cannot take {} out of service: {}", e.node(), e.getMessage());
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
        boolean sameSeries = versions.values().stream()
                        .map(version -> SERIES.matcher(version).replaceFirst("$1"))
                        .distinct()
                        .count()
                == 1;
        Map<DatabaseObject, ChecksumVotes> votesByObject = new LinkedHashMap<>();
        for (int i = 0; i < objects.size(); i++) {
            Map<String, Fingerprint> votes = new TreeMap<>();
            for (var response : responses.entrySet()) {
                Fingerprint vote = response.getValue().get(i);
                votes.put(response.getKey(), sameSeries ? vote : vote.withoutDefinition());
            }
            votesByObject.put(objects.get(i), ChecksumVotes.of(votes));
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
