package io.shareddb.api.admin.check;

import com.fasterxml.jackson.core.type.TypeReference;
import io.shareddb.api.admin.Problem;
import io.shareddb.api.admin.ProblemException;
import io.shareddb.api.admin.check.CheckReport.Difference;
import io.shareddb.api.admin.check.CheckReport.Skipped;
import io.shareddb.api.admin.check.Round.NodeException;
import io.shareddb.api.admin.monitor.ClusterView;
import io.shareddb.api.admin.monitor.NodeView;
import io.shareddb.api.admin.operation.Progress;
import io.shareddb.engine.mysql.check.DatabaseObject;
import io.shareddb.engine.mysql.check.Fingerprint;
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
    private static final int CONFIRMATIONS = 2;
    private static final int ATTEMPTS = 2;
    private static final int BATCH = 20;
    private static final int MAX_SUSPECTS = 10_000;
    private static final int MAX_LISTED = 100;
    private static final int MAX_SEARCHED = 10;

    private final Function<List<NodeView>, Round> rounds;
    private final CheckScope scope;
    private final Progress progress;
    private final String leader;
    private final int electorate;
    private final List<NodeView> nodes = new ArrayList<>();
    private final Map<String, Integer> failures = new HashMap<>();
    private final Map<DatabaseObject, Ballot> suspects = new LinkedHashMap<>();
    private final List<Difference> differences = new ArrayList<>();
    private final List<Skipped> skipped = new ArrayList<>();
    private boolean sameSeries;
    private long surveySeq;
    private int tables;
    private long rows;
    private int searched;

    private interface Work {
        void run(Round round, long seq) throws NodeException, InterruptedException;
    }

    Comparison(ClusterView cluster, CheckScope scope, Function<List<NodeView>, Round> rounds, Progress progress) {
        this.scope = scope;
        this.rounds = rounds;
        this.progress = progress;
        for (NodeView node : withData(cluster)) {
            if (node.serves()) {
                nodes.add(node);
            } else {
                skipped.add(new Skipped("node", node.id(), "the node is " + node.state()));
            }
        }
        electorate = nodes.size() + skipped.size();
        leader = nodes.stream()
                .map(NodeView::id)
                .filter(node -> node.equals(cluster.leader()))
                .findFirst()
                .orElseThrow(() -> new ProblemException(Problem.unavailable("the cluster has no leader")));
    }

    static List<NodeView> withData(ClusterView cluster) {
        return cluster.nodes().stream()
                .filter(node -> !node.kind().equals("witness"))
                .toList();
    }

    CheckReport run(Clock clock) throws InterruptedException {
        inRound(this::survey);
        for (int i = 0; i < CONFIRMATIONS && !suspects.isEmpty(); i++) {
            inRound(this::confirm);
        }
        suspects.forEach((object, ballot) -> skipped.add(new Skipped(
                object.kind(),
                object.qualifiedName(),
                ballot.error().orElse("the object kept changing during the self-check"))));
        String outcome = skipped.isEmpty() ? "equal" : "incomplete";
        return new CheckReport(
                differences.isEmpty() ? outcome : "different",
                summary(),
                clock.instant().toString(),
                String.valueOf(surveySeq),
                nodes.stream().map(NodeView::id).toList(),
                tables,
                rows,
                differences.stream().limit(MAX_LISTED).toList(),
                skipped.stream().limit(MAX_LISTED).toList(),
                List.of());
    }

    /** Returns the nodes that belong to the majority in every difference. */
    List<NodeView> sound() {
        return nodes.stream()
                .filter(node -> differences.stream()
                        .allMatch(difference -> difference.majority().contains(node.id())))
                .toList();
    }

    /** Returns the compared nodes that are outside the majority in at least one difference. */
    List<NodeView> deviating() {
        List<NodeView> sound = sound();
        return nodes.stream().filter(node -> !sound.contains(node)).toList();
    }

    private String summary() {
        String gaps = skipped.isEmpty() ? "" : " Not compared: " + count(skipped.size(), "item") + ".";
        if (differences.isEmpty()) {
            return "No difference at transaction " + surveySeq + ": " + count(nodes.size(), "node") + ", "
                    + count(tables, "table") + ", " + count(rows, "row") + "." + gaps;
        }
        return "Differences in " + count(differences.size(), "object") + " on "
                + deviating().stream().map(NodeView::id).collect(Collectors.joining(", ")) + "." + gaps;
    }

    private static String count(long number, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
    }

    /** Runs {@code work} in a new round, and retries if a node fails. A follower that keeps failing is excluded. */
    private void inRound(Work work) throws InterruptedException {
        while (true) {
            try (Round round = rounds.apply(nodes)) {
                Map<String, String> series = round.askAll(new Step.Connect(), new TypeReference<>() {});
                sameSeries = Set.copyOf(series.values()).size() == 1;
                work.run(round, round.begin(leader));
                return;
            } catch (NodeException e) {
                log.info("a self-check round failed: node={} reason={}", e.node(), e.getMessage());
                if (failures.merge(e.node(), 1, Integer::sum) >= ATTEMPTS) {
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

    private void survey(Round round, long seq) throws NodeException, InterruptedException {
        surveySeq = seq;
        suspects.clear();
        rows = 0;
        Set<DatabaseObject> objects = new TreeSet<>(Comparator.comparing(DatabaseObject::database)
                .thenComparing(DatabaseObject::name)
                .thenComparing(DatabaseObject::kind));
        for (NodeView node : nodes) {
            objects.addAll(round.ask(node.id(), new Step.ListObjects(), new TypeReference<List<DatabaseObject>>() {}));
        }
        objects.removeIf(object -> !scope.includes(object));
        tables = (int)
                objects.stream().filter(object -> object.kind().equals("table")).count();
        progress.phase("Comparing " + count(tables, "table") + " at transaction " + seq);
        int done = 0;
        for (List<DatabaseObject> batch : batches(objects)) {
            vote(round, batch).forEach((object, ballot) -> {
                rows += ballot.rows();
                if (!ballot.unanimous()) {
                    suspects.put(object, ballot);
                }
            });
            if (suspects.size() > MAX_SUSPECTS) {
                throw new ProblemException(Problem.conflict("more than " + count(MAX_SUSPECTS, "object") + " differ"));
            }
            done += batch.size();
            progress.percent(99.0 * done / objects.size());
        }
    }

    private void confirm(Round round, long seq) throws NodeException, InterruptedException {
        progress.phase("Rechecking " + count(suspects.size(), "object") + " at transaction " + seq);
        for (List<DatabaseObject> batch : batches(suspects.keySet())) {
            Map<DatabaseObject, Ballot> ballots = vote(round, batch);
            List<DatabaseObject> nonTransactional = ballots.entrySet().stream()
                    .filter(entry -> !entry.getValue().transactional())
                    .map(Map.Entry::getKey)
                    .toList();
            List<DatabaseObject> changed =
                    round.ask(leader, new Step.FindChanged(batch, nonTransactional, seq), new TypeReference<>() {});
            for (var entry : ballots.entrySet()) {
                DatabaseObject object = entry.getKey();
                Ballot ballot = entry.getValue();
                Ballot earlier = Objects.requireNonNull(suspects.put(object, ballot));
                rows += ballot.rows() - earlier.rows(); // An earlier read may have failed.
                if (ballot.unanimous()) {
                    suspects.remove(object);
                } else if (ballot.confirms(earlier) && !changed.contains(object)) {
                    differences.add(describe(round, seq, object, ballot));
                    suspects.remove(object);
                }
            }
        }
    }

    private Difference describe(Round round, long seq, DatabaseObject object, Ballot ballot)
            throws InterruptedException {
        boolean inRows = ballot.aspect().equals("rows");
        RowSearch.Found found = new RowSearch.Found(List.of(), inRows);
        if (inRows && searched++ < MAX_SEARCHED) {
            try {
                found = RowSearch.in(round, object, ballot.rows());
            } catch (NodeException e) {
                log.info("cannot locate the differing rows: node={} reason={}", e.node(), e.getMessage());
            }
        }
        List<String> majority = ballot.majority(electorate);
        List<String> minority = ballot.votes().keySet().stream()
                .filter(node -> !majority.contains(node))
                .toList();
        return new Difference(
                object.kind(),
                object.qualifiedName(),
                ballot.aspect(),
                String.valueOf(seq),
                majority,
                minority,
                found.rows(),
                found.more());
    }

    /**
     * Collects each node's fingerprints of {@code objects}. Definitions are ignored if the engines belong to different
     * series, because those format equal definitions differently.
     */
    private Map<DatabaseObject, Ballot> vote(Round round, List<DatabaseObject> objects)
            throws NodeException, InterruptedException {
        List<DatabaseObject> withRows =
                objects.stream().filter(scope::includesRows).toList();
        Map<String, List<Fingerprint>> answers =
                round.askAll(new Step.Fingerprints(objects, withRows), new TypeReference<>() {});
        Map<DatabaseObject, Ballot> ballots = new LinkedHashMap<>();
        for (int i = 0; i < objects.size(); i++) {
            Map<String, Fingerprint> votes = new TreeMap<>();
            for (var answer : answers.entrySet()) {
                Fingerprint vote = answer.getValue().get(i);
                votes.put(answer.getKey(), sameSeries ? vote : vote.withoutDefinition());
            }
            ballots.put(objects.get(i), new Ballot(votes));
        }
        return ballots;
    }

    private static List<List<DatabaseObject>> batches(Collection<DatabaseObject> objects) {
        List<DatabaseObject> all = List.copyOf(objects);
        return Stream.iterate(0, from -> from < all.size(), from -> from + BATCH)
                .map(from -> all.subList(from, Math.min(from + BATCH, all.size())))
                .toList();
    }
}
