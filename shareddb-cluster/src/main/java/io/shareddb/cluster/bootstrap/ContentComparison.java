package io.shareddb.cluster.bootstrap;

import io.shareddb.engine.ContentDigest;
import io.shareddb.engine.ContentDigest.Part;
import io.shareddb.engine.EngineContent.Database;
import io.shareddb.engine.EngineContent.Table;
import io.shareddb.engine.EngineProbeResult;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes the content of several engines and their differences. Databases and schema objects are compared by name,
 * rows by count and checksum. Stateless.
 */
final class ContentComparison {
    private static final int MAX_DIFFERENCES = 20;
    private static final String DATABASE_PREFIX = "database ";

    private ContentComparison() {}

    /**
     * Returns a human-readable summary of each engine, followed by the differences or the progress of the comparison.
     *
     * @param engines the engines by node name, in the order in which they are to be listed
     */
    static String describe(Map<String, EngineProbeResult> engines) {
        List<String> summaries = new ArrayList<>();
        if (engines.values().stream().allMatch(engine -> engine.content().files() != null)) {
            engines.forEach((node, engine) ->
                    summaries.add(node + " (" + engine.content().files() + ")"));
            return String.join(" and ", summaries);
        }
        engines.forEach((node, engine) -> summaries.add(node + " ("
                + engine.content().databases().stream()
                        .map(ContentComparison::summary)
                        .collect(Collectors.joining(", "))
                + ")"));
        Map<String, ContentDigest> digests = new LinkedHashMap<>();
        List<String> inProgress = new ArrayList<>();
        engines.forEach((node, engine) -> {
            ContentDigest digest = engine.digest();
            if (digest == null) {
                inProgress.add(node + " has not started");
            } else if (digest.finished()) {
                digests.put(node, digest);
            } else {
                inProgress.add(node + " has read " + digest.tablesRead() + " of " + digest.tables() + " tables");
            }
        });
        return String.join(" and ", summaries) + ". "
                + (inProgress.isEmpty()
                        ? describeDifferences(digests)
                        : "The engines are being compared: " + String.join(", ", inProgress));
    }

    private static String summary(Database database) {
        long rows = database.tables().stream().mapToLong(Table::rows).sum();
        int tables = database.tables().size() + database.unnamedTables();
        return database.name() + ": " + tables + (tables == 1 ? " table" : " tables") + ", about " + rows + " rows";
    }

    private static String describeDifferences(Map<String, ContentDigest> digests) {
        List<String> differences = new ArrayList<>();
        Set<String> uncomparedTables = new TreeSet<>();
        // Databases missing on some nodes; their objects are not listed.
        Set<String> missingDatabases = new TreeSet<>();
        for (String name : objectNames(digests)) {
            if (missingDatabases.stream().anyMatch(database -> belongsToDatabase(name, database))) {
                continue;
            }
            Map<String, Part> parts = new LinkedHashMap<>();
            digests.forEach((node, digest) -> {
                Part part = digest.parts().get(name);
                if (part != null) {
                    parts.put(node, part);
                }
            });
            if (parts.size() < digests.size()) {
                differences.add(name + " is on " + String.join(", ", parts.keySet()) + " only");
                if (name.startsWith(DATABASE_PREFIX)) {
                    missingDatabases.add(name.substring(DATABASE_PREFIX.length()));
                }
                continue;
            }
            if (countDistinct(parts.values().stream().map(Part::definition)) > 1) {
                differences.add(name + " is defined differently");
            }
            boolean isTable = name.startsWith("table ");
            if (isTable
                    && parts.values().stream().anyMatch(part -> part.checksum().isEmpty())) {
                uncomparedTables.add(name);
            } else if (countDistinct(parts.values().stream().map(Part::rows)) > 1) {
                differences.add("rows of " + name + ": "
                        + parts.entrySet().stream()
                                .map(entry -> entry.getValue().rows() + " on " + entry.getKey())
                                .collect(Collectors.joining(", ")));
            } else if (countDistinct(parts.values().stream().map(Part::checksum)) > 1) {
                differences.add("rows of " + name + ": same count, different values");
            }
        }
        String suffix = uncomparedTables.isEmpty()
                ? ""
                : "; too large to compare in time: " + joinTruncated(new ArrayList<>(uncomparedTables));
        return differences.isEmpty()
                ? "No difference was found in definitions, row counts or checksums" + suffix
                : "The engines differ: " + joinTruncated(differences) + suffix;
    }

    private static boolean belongsToDatabase(String name, String database) {
        return name.contains(" " + database + ".") && !name.startsWith("account ");
    }

    private static String joinTruncated(List<String> items) {
        int omitted = items.size() - MAX_DIFFERENCES;
        return String.join("; ", items.subList(0, Math.min(MAX_DIFFERENCES, items.size())))
                + (omitted > 0 ? "; and " + omitted + " more" : "");
    }

    private static Set<String> objectNames(Map<String, ContentDigest> digests) {
        Set<String> names = new TreeSet<>();
        digests.values().forEach(digest -> names.addAll(digest.parts().keySet()));
        return names;
    }

    private static long countDistinct(Stream<?> values) {
        return values.distinct().count();
    }
}
