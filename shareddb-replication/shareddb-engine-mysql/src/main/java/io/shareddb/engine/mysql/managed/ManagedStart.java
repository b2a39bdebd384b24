package io.shareddb.engine.mysql.managed;

import io.shareddb.engine.BrokenEngineException;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.StartValues;
import io.shareddb.engine.managed.MemoryBudget;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.variables.Baseline;
import io.shareddb.engine.mysql.variables.EngineStart;
import io.shareddb.engine.mysql.variables.VariableRules;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts a managed engine with the cluster's settings. Thread-safe; one start at a time. */
final class ManagedStart implements EngineStart {
    private static final Logger log = LoggerFactory.getLogger(ManagedStart.class);

    /** One attempt to start the engine. It leaves no process behind if it fails. */
    @FunctionalInterface
    interface Attempt {
        void with(List<String> options) throws InterruptedException;
    }

    private final StartValues values;
    private final MemoryBudget memory;
    private final int overheadMegabytes;
    private final long ownPoolBytes;
    private volatile Map<String, String> started = Map.of();
    private volatile Map<String, String> failed = Map.of(); // The last working values, if they no longer work.

    /**
     * Creates an instance.
     *
     * @param overheadMegabytes the memory that the engine needs beside its buffer pool
     * @param poolMegabytes the size of the buffer pool unless the cluster has one
     */
    ManagedStart(Path directory, MemoryBudget memory, int overheadMegabytes, int poolMegabytes) {
        this.values = new StartValues(directory);
        this.memory = memory;
        this.overheadMegabytes = overheadMegabytes;
        this.ownPoolBytes = (long) poolMegabytes << 20;
    }

    StartValues values() {
        return values;
    }

    /**
     * Starts the engine with the wanted values, else with the last working ones, and else without any. Only a failure
     * without them can mean that the data is damaged.
     *
     * @param aborted whether the start was deliberately killed, so that no further attempt may follow
     */
    void run(Attempt attempt, BooleanSupplier aborted) throws InterruptedException {
        Map<Map<String, String>, EngineException> failures = new HashMap<>();
        StartValues.Start<Map<String, String>> start = stored -> {
            Map<String, String> options = new HashMap<>(stored);
            options.entrySet()
                    .removeIf(entry -> !VariableRules.isStartOption(entry.getKey())
                            || refusal(entry.getKey(), entry.getValue()).isPresent());
            if (failures.containsKey(options)) {
                throw failures.get(options);
            }
            if (!failures.isEmpty() && aborted.getAsBoolean()) {
                throw new EngineException("the engine was killed during its start");
            }
            try {
                attempt.with(VariableRules.startOptions(options));
                return options;
            } catch (EngineException e) {
                failures.put(options, e);
                throw e;
            }
        };
        try {
            started = values.start(start);
            failed = Map.of();
        } catch (BrokenEngineException e) {
            started = start.with(Map.of());
            failed = values.wanted();
            log.warn("the engine starts only without the cluster's settings: {}", e.getMessage());
        }
    }

    @Override
    public Baseline baseline() {
        return Baseline.ofManagedEngine(ownPoolBytes);
    }

    @Override
    public Optional<String> refusal(String name, String value) {
        return EngineStart.super.refusal(name, value).or(() -> {
            long max = Math.max(memory.maxLiveCache(overheadMegabytes), ownPoolBytes >> 20);
            return name.equals(VariableRules.BUFFER_POOL) && Long.parseLong(value) >> 20 > max
                    ? Optional.of("this node can spare only " + max + "M; give it a value of its own")
                    : Optional.empty();
        });
    }

    @Override
    public Set<String> startedWith(AdminSession session) {
        return started.keySet();
    }

    @Override
    public Optional<String> obstacle(String name, String value) {
        if (value.equals(failed.get(name))) {
            return Optional.of("the engine starts only without the cluster's settings; see the node's log");
        }
        return value.equals(started.get(name))
                ? Optional.of("the engine was started with it, and chose another value")
                : Optional.empty();
    }

    @Override
    public long resizePool(Optional<String> bytes) {
        long size = bytes.map(Long::parseLong).orElse(ownPoolBytes);
        memory.resizeLiveCache(size >> 20);
        return size;
    }
}
