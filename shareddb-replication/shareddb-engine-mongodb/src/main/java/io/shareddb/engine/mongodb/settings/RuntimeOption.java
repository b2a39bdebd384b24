package io.shareddb.engine.mongodb.settings;

import static io.shareddb.engine.mongodb.process.Commands.document;

import io.shareddb.engine.Engine;
import io.shareddb.engine.managed.EngineResources;
import io.shareddb.engine.managed.MemoryBudget;
import io.shareddb.engine.mongodb.process.Mongod;
import io.shareddb.engine.settings.EngineSetting;
import io.shareddb.engine.settings.EngineSetting.Effect;
import java.math.BigDecimal;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonValue;

/** An option of {@code mongod} that is no server parameter, but that a command can change. */
public enum RuntimeOption {
    CACHE_SIZE("wiredTigerCacheSizeGB", Effect.RESOURCES, "0.25", "10000", "The size of the cache, in GiB."),
    OPLOG_SIZE("oplogSize", Effect.RESOURCES, "990", "1073741824", "The size of the oplog, in MiB."),
    OPLOG_RETENTION(
            "oplogMinRetentionHours",
            Effect.RESOURCES,
            "0",
            "1000000",
            "The age below which the oplog keeps an entry even if it exceeds its size."),
    SLOW_THRESHOLD(
            "slowms", Effect.OTHER, "-1", "2147483647", "The duration in ms above which an operation is logged."),
    SLOW_SAMPLE_RATE("slowOpSampleRate", Effect.OTHER, "0", "1", "The fraction of the slow operations that is logged.");

    private static final int MEBIBYTES_PER_GIBIBYTE = 1024;
    private static final long MEBIBYTE = 1 << 20;
    private static final int DEFAULT_OPLOG_DISK_PERCENT = 5;
    private static final long MAX_DEFAULT_OPLOG_MEBIBYTES = 50 * 1024;

    private final String settingName;
    private final Effect effect;
    private final BigDecimal min;
    private final BigDecimal max;
    private final String description;

    RuntimeOption(String settingName, Effect effect, String min, String max, String description) {
        this.settingName = settingName;
        this.effect = effect;
        this.min = new BigDecimal(min);
        this.max = new BigDecimal(max);
        this.description = description;
    }

    static Optional<RuntimeOption> named(String name) {
        return Stream.of(values())
                .filter(option -> option.settingName.equals(name))
                .findAny();
    }

    /** Returns the option's name on the command line, without the dashes. */
    public String settingName() {
        return settingName;
    }

    EngineSetting describe(String value) {
        return new EngineSetting(settingName, value, description, effect, false, "");
    }

    /**
     * Returns a value in the form that {@link #readAll} would report.
     *
     * @throws IllegalArgumentException with a description of the valid values
     */
    String validate(String text) {
        BigDecimal number = Parameter.parseNumber(text).stripTrailingZeros();
        boolean integral = this == OPLOG_SIZE || this == SLOW_THRESHOLD;
        if (number.compareTo(min) < 0 || number.compareTo(max) > 0 || (integral && number.scale() > 0)) {
            throw new IllegalArgumentException((integral ? "an integer" : "a number") + " from " + min + " to " + max);
        }
        return this == CACHE_SIZE ? gibibytes(mebibytes(text)) : Parameter.text(number.doubleValue());
    }

    /** Returns the reason why the machine of {@code home} has no room for a valid value. */
    Optional<String> findShortage(String value, Mongod.Home home) {
        return switch (this) {
            case CACHE_SIZE -> findShortage(mebibytes(value), MemoryBudget.systemLimit(), "memory");
            case OPLOG_SIZE ->
                findShortage(Long.parseLong(value), home.data().toFile().getTotalSpace() / MEBIBYTE, "disk");
            case OPLOG_RETENTION, SLOW_THRESHOLD, SLOW_SAMPLE_RATE -> Optional.empty();
        };
    }

    private static Optional<String> findShortage(long mebibytes, long totalMebibytes, String resource) {
        return totalMebibytes > 0 && mebibytes >= totalMebibytes
                ? Optional.of("the node's " + resource + " has only " + totalMebibytes + " MiB")
                : Optional.empty();
    }

    /** Returns the value to restore, given the one in {@code ENGINE_OPTIONS}. */
    String resetValue(Optional<String> configured, Mongod.Home home) {
        return switch (this) {
            case CACHE_SIZE -> gibibytes(Math.max(Mongod.MIN_CACHE_MEGABYTES, home.cacheMegabytes()));
            case OPLOG_SIZE -> {
                // The engine chooses a size only when it creates the oplog, and never shrinks one below the minimum.
                long share = EngineResources.freeBytes(home.directory()) / MEBIBYTE * DEFAULT_OPLOG_DISK_PERCENT / 100;
                long size = configured.map(Long::decode).orElse(Math.min(share, MAX_DEFAULT_OPLOG_MEBIBYTES));
                yield Long.toString(Math.max(min.longValue(), size));
            }
            case OPLOG_RETENTION -> configured.orElse("0");
            case SLOW_THRESHOLD -> configured.orElse("100");
            case SLOW_SAMPLE_RATE -> configured.orElse("1");
        };
    }

    /** Returns the command that sets a valid value. */
    BsonDocument command(String value) {
        BsonDouble number = new BsonDouble(Double.parseDouble(value));
        return switch (this) {
            case CACHE_SIZE ->
                document("setParameter", 1, "wiredTigerEngineRuntimeConfig", "cache_size=" + mebibytes(value) + "M");
            case OPLOG_SIZE -> document("replSetResizeOplog", 1, "size", number);
            case OPLOG_RETENTION -> document("replSetResizeOplog", 1, "minRetentionHours", number);
            case SLOW_THRESHOLD -> document("profile", -1, "slowms", number.intValue());
            case SLOW_SAMPLE_RATE -> document("profile", -1, "sampleRate", number);
        };
    }

    /** Reads the values in effect on a member of a replica set. Blocks. */
    static Map<RuntimeOption, String> readAll(Mongod server) {
        BsonDocument status = server.admin(
                document("serverStatus", 1, "metrics", 0, "locks", 0, "repl", 0, "tcmalloc", 0),
                Engine.LEADER_READ_TIMEOUT);
        BsonDocument profile = server.admin(document("profile", -1), Engine.LEADER_READ_TIMEOUT);
        double cacheBytes = number(status, "wiredTiger", "cache", "maximum bytes configured");
        Map<RuntimeOption, String> values = new EnumMap<>(RuntimeOption.class);
        values.put(CACHE_SIZE, gibibytes((long) cacheBytes / MEBIBYTE));
        values.put(OPLOG_SIZE, Long.toString(readOplogBytes(server) / MEBIBYTE));
        values.put(OPLOG_RETENTION, Parameter.text(number(status, "oplogTruncation", "oplogMinRetentionHours")));
        values.put(SLOW_THRESHOLD, Parameter.text(number(profile, "slowms")));
        values.put(SLOW_SAMPLE_RATE, Parameter.text(number(profile, "sampleRate")));
        return values;
    }

    private static long readOplogBytes(Mongod server) {
        BsonDocument command = document("listCollections", 1, "filter", document("name", "oplog.rs"));
        return server
                .run("local", command, Engine.LEADER_READ_TIMEOUT)
                .getDocument("cursor")
                .getArray("firstBatch")
                .stream()
                .mapToLong(oplog -> (long) number(oplog, "options", "size"))
                .sum();
    }

    /** Returns a nested number, or 0 if the engine has omitted it. */
    private static double number(BsonValue reply, String... path) {
        BsonValue value = reply;
        for (String field : path) {
            value = value.asDocument().getOrDefault(field, new BsonDocument());
        }
        return value.isNumber() ? value.asNumber().doubleValue() : 0;
    }

    /** Converts a valid {@link #CACHE_SIZE}. */
    static int mebibytes(String gibibytes) {
        return (int) Math.round(Double.parseDouble(gibibytes) * MEBIBYTES_PER_GIBIBYTE);
    }

    /** Returns a {@link #CACHE_SIZE} with the fewest digits that identify {@code mebibytes}. */
    public static String gibibytes(long mebibytes) {
        double exact = (double) mebibytes / MEBIBYTES_PER_GIBIBYTE;
        for (double scale = 1; ; scale *= 10) {
            double rounded = Math.rint(exact * scale) / scale;
            if (Math.round(rounded * MEBIBYTES_PER_GIBIBYTE) == mebibytes) {
                return Parameter.text(rounded);
            }
        }
    }
}
