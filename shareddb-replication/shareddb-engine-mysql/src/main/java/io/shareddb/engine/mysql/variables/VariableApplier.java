package io.shareddb.engine.mysql.variables;

import static io.shareddb.engine.mysql.variables.VariableRules.BUFFER_POOL;
import static io.shareddb.engine.mysql.variables.VariableRules.TIME_ZONE;

import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.settings.EngineSetting.Effect;
import java.math.BigDecimal;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the variables of one running engine at their target values. Not thread-safe. */
public final class VariableApplier {
    private static final Logger log = LoggerFactory.getLogger(VariableApplier.class);

    /** The smallest unit to which an engine rounds the size of its buffer pool. */
    private static final long MIN_POOL_UNIT = 8 << 20;

    /** A target, and the value that the engine reported after it was applied. The spellings can differ. */
    private record Applied(String target, String observed) {}

    private final Map<String, String> baseline;
    private final Map<String, Applied> applied = new HashMap<>();
    private final Set<String> owned; // The variables that return to the baseline when they have no target.
    private final Map<String, String> persisted = new HashMap<>();
    private Map<String, String> refused = Map.of();
    private Set<String> readOnly = Set.of();
    private long requestedPool;
    private @Nullable SystemZone systemZone;
    private String systemZoneName = "";

    /**
     * Creates an instance.
     *
     * @param baseline the result of {@link Baseline#read}
     * @param reset the variables that the cluster may have reset while no operator was running
     */
    public VariableApplier(Map<String, String> baseline, Collection<String> reset) {
        this.baseline = Map.copyOf(baseline);
        this.owned = new HashSet<>(reset);
    }

    /** Returns the value to which a variable returns, or null for its compiled default. */
    public @Nullable String baseline(String name) {
        return baseline.get(name);
    }

    /** Makes the next {@link #apply} reset a variable unless it has a target. */
    public void reclaim(String name) {
        owned.add(name);
    }

    /** Returns the engine's reason for each target of the last {@link #apply} that it did not take. */
    public Map<String, String> refused() {
        return refused;
    }

    /** Returns the variables that differ from their targets, and that the engine reads only when it starts. */
    public Set<String> readOnly() {
        return readOnly;
    }

    public SystemZone systemZone(AdminSession session) {
        if (systemZone == null) {
            systemZone = SystemZone.parse(session.values(SystemZone.query()).getFirst());
        }
        return systemZone;
    }

    /**
     * Sets the variables that differ from their targets, in the order of {@code targets}, and resets those that no
     * longer have one. Sends no statement if nothing differs.
     *
     * @return the new values of the variables that this method has tried to set
     */
    public Map<String, String> apply(AdminSession session, Map<String, String> targets, Map<String, String> current) {
        Set<String> assigned = new HashSet<>();
        for (String name : new TreeSet<>(owned)) {
            if (!targets.containsKey(name)) {
                if (current.containsKey(name) && reset(session, name, current)) {
                    assigned.add(name);
                }
                owned.remove(name);
                applied.remove(name);
            }
        }
        owned.addAll(targets.keySet());
        Map<String, String> values = assigned.isEmpty() ? current : Assignments.read(session);
        Map<String, String> failures = new HashMap<>();
        Set<String> unchangeable = new HashSet<>();
        Set<String> attempted = new HashSet<>();
        // One variable can limit another, as innodb_io_capacity_max does, or change it, as a character set does.
        for (int pass = 0; pass < 2; pass++) {
            boolean changed = false;
            for (Map.Entry<String, String> target : targets.entrySet()) {
                String name = target.getKey();
                if (!values.containsKey(name)) {
                    failures.put(name, "the engine does not have this setting");
                } else if (!isSatisfied(name, target.getValue(), values)
                        && !(name.equals(BUFFER_POOL) && attempted.contains(name))) {
                    attempted.add(name);
                    failures.remove(name);
                    changed |= set(session, name, target.getValue(), values, failures, unchangeable);
                }
            }
            if (!changed) {
                break;
            }
            values = Assignments.read(session);
        }
        for (String name : attempted) {
            recordResult(name, targets.getOrDefault(name, ""), values.getOrDefault(name, ""), failures, unchangeable);
        }
        failures.forEach((name, reason) -> {
            if (!reason.equals(refused.get(name))) {
                log.warn("the engine refuses the cluster's value of {}: {}", name, reason);
            }
        });
        refused = Map.copyOf(failures);
        readOnly = Set.copyOf(unchangeable);
        assigned.addAll(attempted);
        Map<String, String> result = new HashMap<>(values);
        result.keySet().retainAll(assigned);
        return result;
    }

    private boolean reset(AdminSession session, String name, Map<String, String> current) {
        String value = baseline.get(name);
        if (value != null && isSatisfied(name, value, current)) {
            return false;
        }
        try {
            var _ = Assignments.set(session, name, name.equals(BUFFER_POOL) ? requestPool(value, current) : value);
            log.info("resetting a global variable: {}", name);
            return true;
        } catch (SQLException e) {
            Assignments.requireAnswer(e);
            if (e.getErrorCode() != Assignments.READ_ONLY_VARIABLE) {
                log.warn("cannot reset the global variable {}: {}", name, e.getMessage());
            }
            return false;
        }
    }

    private boolean isSatisfied(String name, String target, Map<String, String> values) {
        String value = values.getOrDefault(name, "");
        if (name.equals(BUFFER_POOL)) {
            String _ = requestPool(target, values);
            return isRequestedPool(values);
        }
        return value.equals(target) || new Applied(target, value).equals(applied.get(name));
    }

    /** Returns whether the engine has changed. */
    private boolean set(
            AdminSession session,
            String name,
            String value,
            Map<String, String> values,
            Map<String, String> failures,
            Set<String> unchangeable) {
        try {
            List<String> unknown =
                    Assignments.set(session, name, name.equals(BUFFER_POOL) ? requestPool(value, values) : value);
            if (!unknown.isEmpty() && VariableRules.effect(name, true) == Effect.RESULTS) {
                failures.put(name, "the engine does not know " + String.join(", ", unknown));
            } else if (!unknown.isEmpty()) {
                log.warn("the engine does not know a part of the cluster's value of {}: {}", name, unknown);
            }
            return true;
        } catch (SQLException e) {
            Assignments.requireAnswer(e);
            if (name.equals(TIME_ZONE) && systemZone(session).is(value)) { // The engine lacks the zone tables.
                session.execute("SET GLOBAL time_zone='SYSTEM'");
                return true;
            }
            if (e.getErrorCode() == Assignments.READ_ONLY_VARIABLE && VariableRules.isStartOption(name)) {
                unchangeable.add(name);
            } else {
                failures.put(name, String.valueOf(e.getMessage()));
            }
            return false;
        }
    }

    private void recordResult(
            String name, String target, String value, Map<String, String> failures, Set<String> unchangeable) {
        if (failures.containsKey(name) || unchangeable.contains(name)) {
            return;
        }
        if (!name.equals(BUFFER_POOL) && differsAsNumber(target, value)) {
            failures.put(name, "the engine changes it to " + value);
        } else {
            applied.put(name, new Applied(target, value));
            log.info("applying the cluster's value of a global variable: {}={}", name, target);
        }
    }

    private static boolean differsAsNumber(String first, String second) {
        return Assignments.NUMBER.matcher(first).matches()
                && Assignments.NUMBER.matcher(second).matches()
                && new BigDecimal(first).compareTo(new BigDecimal(second)) != 0;
    }

    /** Records the size that the buffer pool is going to have, and returns it. */
    private @Nullable String requestPool(@Nullable String bytes, Map<String, String> values) {
        if (bytes == null) {
            requestedPool = 128 << 20; // The default of all engines.
            return null;
        }
        requestedPool = Math.min(Long.parseLong(bytes), maxPool(values));
        return String.valueOf(requestedPool);
    }

    /** Returns the size to which the buffer pool can grow without a restart. Only newer MariaDBs have such a limit. */
    public static long maxPool(Map<String, String> values) {
        String limit = values.getOrDefault("innodb_buffer_pool_size_max", "");
        return limit.matches("[1-9]\\d{0,17}") ? Long.parseLong(limit) : Long.MAX_VALUE;
    }

    /** Returns whether the buffer pool has the size that this class asked for. An engine rounds it, and may be late. */
    public boolean isRequestedPool(Map<String, String> values) {
        long unit = Long.parseLong(values.getOrDefault("innodb_buffer_pool_chunk_size", "0"))
                * Long.parseLong(values.getOrDefault("innodb_buffer_pool_instances", "1"));
        long excess = Long.parseLong(values.getOrDefault(BUFFER_POOL, "0")) - requestedPool;
        return requestedPool > 0 && excess >= 0 && excess < Math.max(unit, MIN_POOL_UNIT);
    }

    /**
     * Makes the targets MySQL's persisted values. An external engine then starts with them, and {@code RESET PERSIST}
     * finds each of them on any leader.
     *
     * @param present the engine's persisted values
     * @param reset the variables that the cluster has reset
     * @return the names of the changed values
     */
    public Set<String> persist(
            AdminSession session, Map<String, String> targets, Map<String, String> present, Set<String> reset) {
        Map<String, Optional<String>> changes = new HashMap<>();
        present.keySet().stream()
                .filter(name -> !targets.containsKey(name) && (persisted.containsKey(name) || reset.contains(name)))
                .forEach(name -> changes.put(name, Optional.empty()));
        targets.forEach((name, target) -> {
            Applied last = applied.get(name);
            String value = last != null && last.target().equals(target) && !name.equals(BUFFER_POOL)
                    ? last.observed()
                    : target;
            if (!refused.containsKey(name) && !(present.containsKey(name) && value.equals(persisted.get(name)))) {
                changes.put(name, Optional.of(value));
            }
        });
        changes.forEach((name, value) -> {
            try {
                Assignments.persist(session, name, value.orElse(null));
                value.ifPresentOrElse(text -> persisted.put(name, text), () -> persisted.remove(name));
            } catch (SQLException e) {
                Assignments.requireAnswer(e);
                log.debug("cannot persist the global variable {}: {}", name, e.getMessage());
            }
        });
        return changes.keySet();
    }

    /** Returns a value of {@code time_zone} in a form that is equal on engines which give equal results. */
    public String comparableZone(AdminSession session, String value, @Nullable String target) {
        if (!value.equals(SystemZone.SYSTEM)) {
            return SystemZone.normalize(value);
        }
        return target != null && systemZone(session).is(target) ? SystemZone.normalize(target) : zoneName(session);
    }

    private String zoneName(AdminSession session) {
        if (systemZoneName.isEmpty()) {
            systemZoneName = systemZone(session).name();
        }
        return systemZoneName;
    }
}
