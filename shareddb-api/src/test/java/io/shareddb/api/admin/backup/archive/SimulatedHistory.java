package io.shareddb.api.admin.backup.archive;

import io.shareddb.cluster.member.Membership;
import io.shareddb.log.history.Fragment;
import io.shareddb.log.history.HistoryFixture;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The committed log of a simulated cluster, and an independent record of its transactions. Not thread-safe. */
final class SimulatedHistory {
    final Membership membership;
    final HistoryFixture log;
    final List<Commit> commits = new ArrayList<>();
    private final List<Consumer<SimulatedHistory>> steps = new ArrayList<>();
    private long epoch;
    private long batches;
    private @Nullable Commit unfinished;

    /** A transaction. Its text is unique among all histories. Its timestamp may differ from its true time. */
    record Commit(String text, long millis, long timestamp) {}

    SimulatedHistory(Membership membership, Path directory) {
        this.membership = membership;
        this.log = new HistoryFixture(directory);
    }

    /** Returns the same cluster on disks that lack the last steps. */
    SimulatedHistory onOldDisks(int lostSteps, Path directory) {
        SimulatedHistory copy = new SimulatedHistory(membership, directory);
        steps.subList(0, Math.max(1, steps.size() - lostSteps)).forEach(copy::apply);
        return copy;
    }

    private void apply(Consumer<SimulatedHistory> step) {
        steps.add(step);
        step.accept(this);
    }

    void openEpoch() {
        apply(history -> {
            history.log.openEpoch(
                    ++history.epoch, history.log.history.committed().position().text());
            history.batches = 0;
            history.unfinished = null;
        });
    }

    /** Appends the first half of a transaction, so that an excerpt may end within it. */
    void begin(Commit commit) {
        apply(history -> {
            history.unfinished = commit;
            history.append(new Fragment(
                    true,
                    false,
                    "a-" + (history.commits.size() + 1),
                    commit.timestamp(),
                    StandardCharsets.UTF_8.encode(commit.text())));
        });
    }

    void finish() {
        apply(history -> {
            if (history.unfinished != null) {
                history.commits.add(history.unfinished);
                history.unfinished = null;
                history.append(new Fragment(false, true, "", 0, StandardCharsets.UTF_8.encode(";")));
            }
        });
    }

    private void append(Fragment fragment) {
        log.appendBatch(epoch, ++batches, fragment);
    }

    /** Returns the data after the transaction {@code seq}. */
    String dataAt(long seq) {
        return commits.stream()
                .limit(seq)
                .map(commit -> commit.text() + ";")
                .collect(Collectors.joining("", membership.clusterId() + ":", ""));
    }

    long seqAt(long millis) {
        return commits.stream().filter(commit -> commit.millis() <= millis).count();
    }
}
