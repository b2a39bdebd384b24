package io.shareddb.proxy.mongodb.command;

import io.shareddb.engine.EngineException;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import io.shareddb.engine.mongodb.managed.ManagedMongo;
import io.shareddb.engine.mongodb.settings.MongoConfigurator;
import io.shareddb.engine.mongodb.settings.Parameter;
import io.shareddb.engine.mongodb.settings.ParameterRules;
import io.shareddb.engine.mongodb.settings.RuntimeOption;
import io.shareddb.engine.mongodb.wire.BsonCursor;
import io.shareddb.engine.mongodb.wire.Message;
import java.math.BigDecimal;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonNumber;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * A command whose arguments become the cluster's settings. The leader first sends a {@link #probe} on the client's own
 * connection, so that the engine decides whether the account may run the command. Immutable.
 */
public final class SettingsCommand {
    private static final String SET_PARAMETER = "setParameter";
    private static final String RESIZE_OPLOG = "replSetResizeOplog";
    private static final String PROFILE = "profile";
    private static final Map<String, Map<String, RuntimeOption>> OPTION_ARGUMENTS = Map.of(
            RESIZE_OPLOG,
            Map.of("size", RuntimeOption.OPLOG_SIZE, "minRetentionHours", RuntimeOption.OPLOG_RETENTION),
            PROFILE,
            Map.of("slowms", RuntimeOption.SLOW_THRESHOLD, "sampleRate", RuntimeOption.SLOW_SAMPLE_RATE));
    private static final Predicate<String> GENERIC_ARGUMENT = Pattern.compile(
                    "setParameter|\\$.*|lsid|comment|maxTimeMS|api(Version|Strict|DeprecationErrors)|help"
                            + "|(read|write)Concern|txnNumber|autocommit|startTransaction")
            .asMatchPredicate();

    /** The parameter with which MongoDB's users resize the cache. */
    private static final String STORAGE_CONFIG = "wiredTigerEngineRuntimeConfig";

    private static final Pattern CACHE_SIZE = Pattern.compile("cache_size=(\\d{1,7})([MmGg])[Bb]?");
    private static final int MAX_LEVELS = 20;
    private static final int MAX_BYTES = 16 << 10;
    private static final int INVALID_OPTIONS = 72;

    private final Command command;
    private final Message probe;
    private final SortedMap<String, BsonValue> arguments = new TreeMap<>();

    /** Takes a request that {@link #changesSettings} and has no {@link #findRefusal refusal}. */
    public SettingsCommand(Command command, Message request) {
        this.command = command;
        BsonDocument body = request.body().decode();
        body.forEach((field, value) -> {
            if (isSetting(command, field)) {
                arguments.put(field, value);
            }
        });
        BsonDocument rest = body.clone();
        rest.keySet().removeAll(arguments.keySet());
        // The privilege that profile needs depends on its arguments, and its level is no setting.
        this.probe = command.name().equals(PROFILE) ? request : request.withBody(rest);
    }

    /** Returns whether a request has an argument that is a setting. */
    public static boolean changesSettings(Command command, Message request) {
        if (!command.name().equals(SET_PARAMETER) && !OPTION_ARGUMENTS.containsKey(command.name())) {
            return false;
        }
        BsonCursor field = request.body();
        while (field.next()) {
            if (isSetting(command, field.name())) {
                return true;
            }
        }
        return false;
    }

    private static boolean isSetting(Command command, String field) {
        return command.name().equals(SET_PARAMETER)
                ? !GENERIC_ARGUMENT.test(field)
                : optionsOf(command).containsKey(field);
    }

    private static Map<String, RuntimeOption> optionsOf(Command command) {
        return OPTION_ARGUMENTS.getOrDefault(command.name(), Map.of());
    }

    /** Returns the reason why no account may send a request that {@link #changesSettings}. */
    public static Optional<String> findRefusal(Command command, Message request) {
        if (!command.envelope().expectsReply()) {
            return Optional.of("a change of settings needs a reply");
        }
        if (request.length() > MAX_BYTES || !request.body().isDecodable(MAX_LEVELS)) {
            return Optional.of("a change of settings needs valid UTF-8, no deprecated types, and at most " + MAX_LEVELS
                    + " levels and " + MAX_BYTES + " bytes");
        }
        Set<String> names = new HashSet<>();
        BsonCursor field = request.body();
        while (field.next()) {
            String name = field.name();
            if (!names.add(name)) {
                return Optional.of("the field " + name + " occurs twice");
            }
            boolean resizesCache = name.equals(STORAGE_CONFIG)
                    && CACHE_SIZE.matcher(field.string()).matches();
            Optional<String> refusal = command.name().equals(SET_PARAMETER) && !resizesCache
                    ? ParameterRules.refusal(name)
                    : Optional.empty();
            if (refusal.isPresent()) {
                return Optional.of(name + " cannot be changed: " + refusal.get());
            }
        }
        return Optional.empty();
    }

    /** Returns the request for the engine. Except for {@code profile}, it lacks the settings and changes nothing. */
    public Message probe() {
        return probe;
    }

    /** Returns whether the engine would have run the command. If not, {@code reply} is also the command's reply. */
    public boolean isPermittedBy(Message reply) {
        BsonCursor body = reply.body();
        if (command.name().equals(SET_PARAMETER)) {
            return body.find("code").number(0) == INVALID_OPTIONS
                    && body.find("errmsg").string().startsWith("no option found to set");
        }
        // A request for help also succeeds, but runs nothing and needs no privilege.
        return body.find("ok").number(0) != 0 && !body.find("help").exists();
    }

    /**
     * Changes the cluster's settings, and returns the command's reply. Blocks.
     *
     * @param probeReply a reply that {@linkplain #isPermittedBy permits} the command
     * @param author the client's account
     */
    public Message execute(ManagedMongo engine, Message probeReply, String author) {
        MongoConfigurator settings = engine.settings();
        BsonDocument reply = probeReply.body().decode().clone();
        reply.keySet().removeAll(Set.of("errmsg", "code", "codeName"));
        try {
            Map<String, Optional<String>> changes =
                    command.name().equals(SET_PARAMETER) ? parameterChanges(engine, reply) : optionChanges();
            settings.cluster().change(changes, author);
            return command.envelope().reply(reply.append("ok", new BsonDouble(1)));
        } catch (Rejection e) {
            return fail(settings, e.error);
        } catch (ProblemException e) {
            return fail(settings, errorOf(e.problem()));
        } catch (EngineException e) {
            return fail(settings, ProxyError.unfinishedChange(String.valueOf(e.getMessage())));
        }
    }

    private Message fail(MongoConfigurator settings, ProxyError error) {
        if (command.name().equals(PROFILE)) {
            optionsOf(command).values().forEach(settings::invalidate);
        }
        return error.replyTo(command.envelope());
    }

    private Map<String, Optional<String>> optionChanges() {
        Map<String, Optional<String>> changes = new TreeMap<>();
        optionsOf(command).forEach((field, option) -> {
            BsonValue argument = arguments.get(field);
            if (argument instanceof BsonNumber number && Double.isFinite(number.doubleValue())) {
                boolean integral = option == RuntimeOption.OPLOG_SIZE || option == RuntimeOption.SLOW_THRESHOLD;
                BigDecimal value =
                        integral ? BigDecimal.valueOf(number.longValue()) : BigDecimal.valueOf(number.doubleValue());
                changes.put(option.settingName(), Optional.of(value.toPlainString()));
            } else if (argument != null && !argument.isNull()) {
                throw new Rejection(14, "TypeMismatch", field + " must be a number");
            }
        });
        if (changes.isEmpty()) {
            throw new Rejection(INVALID_OPTIONS, "InvalidOptions", "no option found to set");
        }
        return changes;
    }

    /** Adds the former value of the first parameter to {@code reply}, as the engine does. */
    private Map<String, Optional<String>> parameterChanges(ManagedMongo engine, BsonDocument reply) {
        Map<String, Parameter> parameters = Parameter.readAll(engine.server());
        Map<String, String> stored = engine.settings().cluster().values().cluster();
        Map<String, Optional<String>> changes = new TreeMap<>();
        arguments.forEach((name, argument) -> {
            Parameter parameter = parameters.get(name);
            if (parameter == null) {
                throw new Rejection(
                        INVALID_OPTIONS,
                        "InvalidOptions",
                        "attempted to set unrecognized parameter [" + name + "], use help:true to see options");
            }
            reply.putIfAbsent("was", parameter.value());
            Optional<String> cacheSize = cacheSize(name, argument);
            if (cacheSize.isPresent()) {
                changes.put(RuntimeOption.CACHE_SIZE.settingName(), cacheSize);
            } else {
                changes.put(name, Optional.of(coerce(parameter, argument, stored.getOrDefault(name, ""))));
            }
        });
        return changes;
    }

    private static Optional<String> cacheSize(String name, BsonValue argument) {
        Matcher size = CACHE_SIZE.matcher(argument instanceof BsonString text ? text.getValue() : "");
        if (!name.equals(STORAGE_CONFIG) || !size.matches()) {
            return Optional.empty();
        }
        boolean inGibibytes = size.group(2).toUpperCase(Locale.ROOT).equals("G");
        return Optional.of(inGibibytes ? size.group(1) : RuntimeOption.gibibytes(Long.parseLong(size.group(1))));
    }

    private static String coerce(Parameter parameter, BsonValue argument, String stored) {
        String name = parameter.name();
        if (!parameter.settableAtRuntime()) {
            throw new Rejection(
                    20,
                    "IllegalOperation",
                    "not allowed to change [" + name + "] at runtime; use 'shareddb engine-setting set'");
        }
        try {
            return parameter.coerce(argument, stored);
        } catch (IllegalArgumentException e) {
            throw new Rejection(2, "BadValue", "Invalid value for " + name + " (expected: " + e.getMessage() + ")");
        }
    }

    private ProxyError errorOf(Problem problem) {
        return switch (problem.status()) {
            case 400 -> new ProxyError(2, "BadValue", problem.detail(), List.of());
            case 404, 409 -> ProxyError.refused(command.name(), problem.detail());
            default -> ProxyError.unfinishedChange(problem.detail());
        };
    }

    /** Ends a command with the error that the engine would report. */
    private static final class Rejection extends RuntimeException {
        private final transient ProxyError error;

        Rejection(int code, String codeName, String message) {
            super(message);
            this.error = new ProxyError(code, codeName, message, List.of());
        }
    }
}
