package io.shareddb.api.admin.check;

import com.fasterxml.jackson.core.type.TypeReference;
import io.shareddb.engine.check.Buckets;
import io.shareddb.engine.check.ConsistentRead.RowSample;
import io.shareddb.engine.check.DatabaseObject;
import io.shareddb.engine.check.Fingerprint.Checksum;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the rows of a table that differ between nodes, by subdividing the differing hash buckets down to single keys.
 * Stateless.
 */
final class RowSearch {
    private static final int MAX_ROWS = 20;
    private static final int MAX_COLUMNS = 16;
    private static final int BITS_PER_PASS = 8;
    private static final int MAX_LISTED_KEYS = 5000;

    private RowSearch() {}

    /** A sample of the differing rows, and whether more rows differ. */
    record Result(List<CheckReport.Row> rows, boolean more) {}

    /**
     * Searches {@code table} for differing rows.
     *
     * @param tableRows the highest row count of the table on any node
     */
    static Result search(CheckCoordinator coordinator, DatabaseObject table, long tableRows)
            throws CheckCoordinator.NodeException, InterruptedException {
        Buckets buckets = Buckets.ALL;
        Map<String, Map<Long, Checksum>> checksums = Map.of();
        boolean more = false;
        for (long rowCount = tableRows; buckets.bits() < Long.SIZE; rowCount = rowsIn(buckets, checksums.values())) {
            int bits = rowCount <= MAX_LISTED_KEYS ? Long.SIZE : buckets.bits() + BITS_PER_PASS;
            checksums = coordinator.runOnAll(new Step.Checksums(table, buckets, bits), new TypeReference<>() {});
            List<Long> differing = differingKeys(checksums.values());
            more |= differing.size() > MAX_ROWS;
            buckets = new Buckets(bits, differing.stream().limit(MAX_ROWS).collect(Collectors.toSet()));
        }
        Map<String, Map<Long, RowSample>> samples =
                coordinator.runOnAll(new Step.Samples(table, buckets), new TypeReference<>() {});
        List<CheckReport.Row> rows = new ArrayList<>();
        for (long keyHash : buckets.prefixes()) {
            describeRow(keyHash, samples, checksums).ifPresent(rows::add);
        }
        rows.sort(Comparator.comparing(row -> row.key().toString()));
        return new Result(rows, more);
    }

    private static long rowsIn(Buckets buckets, Collection<Map<Long, Checksum>> nodeChecksums) {
        return nodeChecksums.stream()
                .mapToLong(checksums -> buckets.prefixes().stream()
                        .mapToLong(prefix ->
                                checksums.getOrDefault(prefix, Checksum.EMPTY).rows())
                        .sum())
                .max()
                .orElse(0);
    }

    /** Returns the keys whose values are not the same in all maps. */
    private static <K> List<K> differingKeys(Collection<? extends Map<K, ?>> maps) {
        return maps.stream()
                .flatMap(map -> map.keySet().stream())
                .distinct()
                .filter(key -> maps.stream()
                                .map(map -> Optional.ofNullable(map.get(key)))
                                .distinct()
                                .count()
                        > 1)
                .toList();
    }

    private static Optional<CheckReport.Row> describeRow(
            long keyHash, Map<String, Map<Long, RowSample>> samples, Map<String, Map<Long, Checksum>> checksums) {
        List<RowSample> present = samples.values().stream()
                .flatMap(rows -> Stream.ofNullable(rows.get(keyHash)))
                .toList();
        List<String> columns =
                differingKeys(present.stream().map(RowSample::values).toList());
        List<CheckReport.Version> versions = new ArrayList<>();
        samples.forEach((node, rows) -> {
            RowSample sample = rows.get(keyHash);
            long count = checksums
                    .getOrDefault(node, Map.of())
                    .getOrDefault(keyHash, Checksum.EMPTY)
                    .rows();
            Map<String, @Nullable String> values = new LinkedHashMap<>();
            if (sample != null) {
                values = select(
                        sample.values(), columns.isEmpty() ? sample.values().keySet() : columns);
            }
            versions.add(new CheckReport.Version(node, count, values));
        });
        return present.stream()
                .findFirst()
                .map(sample ->
                        new CheckReport.Row(select(sample.key(), sample.key().keySet()), versions));
    }

    private static Map<String, @Nullable String> select(
            Map<String, @Nullable String> values, Collection<String> columns) {
        Map<String, @Nullable String> selected = new LinkedHashMap<>();
        columns.stream().limit(MAX_COLUMNS).forEach(column -> selected.put(column, values.get(column)));
        return selected;
    }
}
