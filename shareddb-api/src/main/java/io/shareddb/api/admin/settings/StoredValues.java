package io.shareddb.api.admin.settings;

import io.shareddb.engine.settings.EngineConfigurator;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The engine settings that every node stores, so that it has them before its engine starts. Each setting has its own
 * version, so nodes that exchange their copies in any order converge and lose no change. Immutable.
 *
 * @param entries the newest entry for each setting and node
 */
public record StoredValues(List<Entry> entries) {

    /** The node of an entry that applies to all nodes. */
    public static final String ALL_NODES = "";

    /** The value only decides between entries that two nodes have restored independently. */
    private static final Comparator<Entry> AGE = Comparator.comparingLong(Entry::epoch)
            .thenComparingLong(Entry::number)
            .thenComparing(Entry::value, Comparator.nullsFirst(Comparator.naturalOrder()));

    public static final StoredValues NONE = new StoredValues(List.of());

    /**
     * One value.
     *
     * @param node the name of the node to which the value applies, or {@link #ALL_NODES}
     * @param value null after a reset, which must outlast the older copies of other nodes
     * @param epoch the epoch of the leader that made the change; 0 for an adopted or restored value
     * @param number the number of changes of this entry
     */
    public record Entry(String name, String node, @Nullable String value, long epoch, long number) {}

    public StoredValues {
        entries = entries.stream()
                .collect(Collectors.toMap(
                        entry -> List.of(entry.name(), entry.node()), entry -> entry, BinaryOperator.maxBy(AGE)))
                .values()
                .stream()
                .sorted(Comparator.comparing(Entry::name).thenComparing(Entry::node))
                .toList();
    }

    /** Returns the newest entries of both copies. */
    public StoredValues merge(StoredValues other) {
        return new StoredValues(
                Stream.concat(entries.stream(), other.entries.stream()).toList());
    }

    /** Returns a copy with {@code changes} for {@code node}. An empty value resets a setting. */
    StoredValues with(Map<String, Optional<String>> changes, String node, long epoch) {
        List<Entry> all = new ArrayList<>(entries);
        changes.forEach((name, value) -> {
            Entry last = entries.stream()
                    .filter(entry -> entry.name().equals(name) && entry.node().equals(node))
                    .findFirst()
                    .orElse(new Entry(name, node, null, 0, 0));
            all.add(new Entry(name, node, value.orElse(null), Math.max(epoch, last.epoch()), last.number() + 1));
        });
        return new StoredValues(all);
    }

    /** Returns a copy with initial values for all nodes, which every change supersedes. */
    StoredValues withInitial(Map<String, String> values) {
        List<Entry> all = new ArrayList<>(entries);
        values.forEach((name, value) -> all.add(new Entry(name, ALL_NODES, value, 0, 0)));
        return new StoredValues(all);
    }

    /** Returns the values that were set for exactly this {@code node}, which may be {@link #ALL_NODES}. */
    public Map<String, String> setFor(String node) {
        Map<String, String> values = new HashMap<>();
        for (Entry entry : entries) {
            if (entry.node().equals(node) && entry.value() != null) {
                values.put(entry.name(), entry.value());
            }
        }
        return values;
    }

    /** Returns the values of single nodes for one setting, by node. */
    Map<String, String> nodeValues(String name) {
        Map<String, String> values = new HashMap<>();
        for (Entry entry : entries) {
            if (entry.name().equals(name) && !entry.node().equals(ALL_NODES) && entry.value() != null) {
                values.put(entry.node(), entry.value());
            }
        }
        return values;
    }

    /** Returns the values that apply to {@code node}. */
    EngineConfigurator.Values appliedTo(String node) {
        return new EngineConfigurator.Values(setFor(ALL_NODES), setFor(node));
    }
}
