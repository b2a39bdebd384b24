package io.shareddb.engine.mongodb.settings;

import static io.shareddb.engine.mongodb.process.Commands.document;

import io.shareddb.engine.Engine;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.mongodb.process.Mongod;
import io.shareddb.engine.settings.EngineSetting;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.bson.BSONException;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt64;
import org.bson.BsonNull;
import org.bson.BsonNumber;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.json.JsonParseException;

/**
 * A server parameter of a running engine. The cluster stores its value as the text that {@code --setParameter} takes.
 *
 * @param value the value in effect, whose type is the parameter's type
 */
public record Parameter(String name, BsonValue value, boolean settableAtRuntime, boolean settableAtStartup) {
    private static final int MAX_BRACKETS = 100;

    /** Reads all parameters, by name. Blocks. */
    public static Map<String, Parameter> readAll(Mongod server) {
        return read(server, document("getParameter", document("allParameters", true, "showDetails", true)));
    }

    /** Reads one parameter, which also works before the engine has joined its replica set. Blocks. */
    static Optional<Parameter> read(Mongod server, String name) {
        BsonDocument command = document("getParameter", document("showDetails", true), name, 1);
        try {
            return Optional.ofNullable(read(server, command).get(name));
        } catch (EngineException e) {
            if (Mongod.errorCode(e).equals("InvalidOptions")) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static Map<String, Parameter> read(Mongod server, BsonDocument command) {
        Map<String, Parameter> parameters = new LinkedHashMap<>();
        server.admin(command, Engine.LEADER_READ_TIMEOUT).forEach((name, field) -> {
            if (field instanceof BsonDocument details && details.containsKey("settableAtRuntime")) {
                parameters.put(name, of(name, details));
            }
        });
        return parameters;
    }

    private static Parameter of(String name, BsonDocument details) {
        return new Parameter(
                name,
                details.getOrDefault("value", BsonNull.VALUE),
                details.getBoolean("settableAtRuntime").getValue() && !ParameterRules.hangsAtRuntime(name),
                details.getBoolean("settableAtStartup").getValue());
    }

    /** Describes this parameter. Omits a refused text that no node compares, because it could be a secret. */
    EngineSetting describe() {
        String refusal = refusal();
        EngineSetting.Effect effect = ParameterRules.effect(name);
        boolean hidden = isText() && !refusal.isEmpty() && effect != EngineSetting.Effect.RESULTS;
        return new EngineSetting(name, hidden ? "" : text(), "", effect, !settableAtRuntime, refusal);
    }

    private String refusal() {
        return ParameterRules.refusal(name).orElseGet(() -> {
            if (!settableAtStartup) {
                return "the engine cannot start with a value for it";
            }
            return isText() && !ParameterRules.admitsText(name) ? ParameterRules.UNKNOWN_TEXT : "";
        });
    }

    private boolean isText() {
        return !value.isNumber() && !value.isBoolean();
    }

    /** Returns the value in effect as text. */
    String text() {
        return text(value);
    }

    static String text(BsonValue value) {
        return switch (value) {
            case BsonBoolean flag -> Boolean.toString(flag.getValue());
            case BsonDouble number -> text(number.getValue());
            case BsonNumber number -> Long.toString(number.longValue());
            case BsonString string -> string.getValue();
            case BsonDocument nested -> nested.toJson();
            case BsonArray array -> array.stream().map(Parameter::text).sorted().collect(Collectors.joining(","));
            default -> "";
        };
    }

    static String text(double number) {
        return Double.isFinite(number)
                ? BigDecimal.valueOf(number).stripTrailingZeros().toPlainString()
                : Double.toString(number);
    }

    /**
     * Converts a text to this parameter's type.
     *
     * @throws IllegalArgumentException with a description of that type
     */
    BsonValue parse(String text) {
        return switch (value) {
            case BsonBoolean _ ->
                switch (text.toLowerCase(Locale.ROOT)) {
                    case "true", "1" -> BsonBoolean.TRUE;
                    case "false", "0" -> BsonBoolean.FALSE;
                    default -> throw new IllegalArgumentException("true or false");
                };
            case BsonDouble _ -> new BsonDouble(parseNumber(text).doubleValue());
            case BsonNumber _ -> parseInteger(text);
            case BsonDocument _ -> parseDocument(text);
            default -> new BsonString(text);
        };
    }

    static BigDecimal parseNumber(String text) {
        if (!text.matches("-?\\d{1,400}(\\.\\d{1,400})?([eE][-+]?\\d{1,2})?")) {
            throw new IllegalArgumentException("a number");
        }
        return new BigDecimal(text);
    }

    private static BsonValue parseInteger(String text) {
        try {
            return new BsonInt64(Long.parseLong(text));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("an integer", e);
        }
    }

    private static BsonDocument parseDocument(String text) {
        if (text.chars().filter(c -> c == '{' || c == '[').count() > MAX_BRACKETS) { // The parser is recursive.
            throw new IllegalArgumentException("a document with at most " + MAX_BRACKETS + " parts");
        }
        try {
            return BsonDocument.parse(text);
        } catch (JsonParseException | BSONException e) {
            throw new IllegalArgumentException("a document in JSON", e);
        }
    }

    /**
     * Returns the text to store for the argument of a {@code setParameter} command, which the engine would coerce.
     *
     * @param stored the cluster's present value, or an empty string
     * @throws IllegalArgumentException with a description of this parameter's type
     */
    public String coerce(BsonValue argument, String stored) {
        if (!isText() && argument instanceof BsonBoolean flag) {
            return text(parse(flag.getValue() ? "1" : "0"));
        } else if (!isText() && argument instanceof BsonNumber number) {
            if (value.isBoolean()) {
                return Boolean.toString(number.doubleValue() != 0);
            }
            return value.isDouble() ? text(number.doubleValue()) : Long.toString(number.longValue());
        } else if (argument.getBsonType() != value.getBsonType()) {
            throw new IllegalArgumentException(
                    "the type " + value.getBsonType().name().toLowerCase(Locale.ROOT));
        }
        // The engine keeps the levels of the components that a command omits.
        boolean accumulates = name.equals("logComponentVerbosity") && !stored.isEmpty();
        return text(accumulates ? mergeLevels(parseDocument(stored), argument) : argument);
    }

    private static BsonValue mergeLevels(BsonValue earlier, BsonValue later) {
        if (!earlier.isDocument() && !later.isDocument()) {
            return later;
        }
        BsonDocument merged = asComponent(earlier).clone();
        asComponent(later).forEach((field, level) -> merged.merge(field, level, Parameter::mergeLevels));
        return merged;
    }

    private static BsonDocument asComponent(BsonValue level) {
        return level instanceof BsonDocument component ? component : document("verbosity", level);
    }
}
