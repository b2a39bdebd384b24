package io.shareddb.cluster.bootstrap;

import io.shareddb.cluster.bootstrap.AdoptionDecision.Candidate;
import io.shareddb.engine.EngineKind;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks that the engines with which a cluster forms or grows have one product and series, because a copy works only
 * within a series. Patch versions may differ, and so may the series of existing nodes during an upgrade. Stateless.
 */
public final class EngineSeries {
    private EngineSeries() {}

    /** Returns why the engines examined so far are incompatible, or empty if they are compatible. */
    static Optional<String> findIncompatibility(List<Candidate> candidates) {
        List<EngineKind> kinds = candidates.stream()
                .flatMap(candidate -> candidate.kind().stream())
                .toList();
        if (kinds.stream().allMatch(kind -> kind.isCompatibleWith(kinds.get(0)))) {
            return compareVariants(kinds);
        }
        return Optional.of("the engines are incompatible: "
                + String.join(
                        ", ",
                        candidates.stream()
                                .flatMap(candidate -> candidate.kind().stream()
                                        .map(kind -> candidate.member().name() + " has " + kind.describe()))
                                .toList())
                + " (expected: one product and one series, such as "
                + kinds.get(0).series() + ", on all nodes)");
    }

    /** Returns why the {@code joining} engine cannot join the cluster, or empty if it can. */
    public static Optional<String> findIncompatibility(EngineKind cluster, EngineKind joining) {
        return cluster.isCompatibleWith(joining)
                ? compareVariants(List.of(cluster, joining))
                : Optional.of("its engine is " + joining.describe() + ", but the cluster uses " + cluster.describe()
                        + " (expected: any " + cluster.series() + ")");
    }

    private static Optional<String> compareVariants(List<EngineKind> kinds) {
        List<String> variants = kinds.stream()
                .flatMap(kind -> Stream.ofNullable(kind.variant()))
                .distinct()
                .toList();
        return variants.size() <= 1
                ? Optional.empty()
                : Optional.of("the engines run with " + String.join(" and with ", variants)
                        + " (expected: the same platform, kind of file system and ENGINE_OPTIONS on all nodes)");
    }
}
