package io.shareddb.api.http.endpoint;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.shareddb.engine.admin.Problem;
import io.shareddb.engine.admin.ProblemException;
import java.io.IOException;

/**
 * Validates that a request body is a single JSON object of bounded complexity, and reads its top-level fields.
 * Stateless.
 */
public final class BodyFields {
    /** Limits memory use: a megabyte of tiny values would take tens of megabytes as a tree. */
    private static final int MAX_TOKENS = 20_000;

    private static final int MAX_DEPTH = 32;
    private static final int MAX_ARRAY_STRINGS = 20;
    private static final JsonMapper JSON = new JsonMapper(JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxTokenCount(MAX_TOKENS)
                    .maxNestingDepth(MAX_DEPTH)
                    .build())
            .build());

    private BodyFields() {}

    /**
     * Returns the top-level fields of {@code body}, or no fields if the body is empty. A nested object keeps only its
     * simple values, and an array keeps only its first 20 strings.
     *
     * @throws ProblemException if the body is not a single JSON object or is too complex; the problem never quotes the
     *     body
     */
    public static ObjectNode parse(byte[] body) {
        ObjectNode fields = JSON.createObjectNode();
        if (body.length == 0) {
            return fields;
        }
        try (JsonParser parser = JSON.createParser(body)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw malformed();
            }
            for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                switch (parser.nextToken()) {
                    case START_OBJECT -> readValues(parser, fields.putObject(name));
                    case START_ARRAY -> readStrings(parser, fields.putArray(name));
                    default -> fields.set(name, parser.readValueAsTree());
                }
                parser.skipChildren();
            }
            if (parser.nextToken() != null) {
                throw malformed();
            }
            return fields;
        } catch (StreamConstraintsException e) {
            throw new ProblemException(Problem.tooLarge("the body is too complex (expected: at most " + MAX_TOKENS
                    + " names and values, " + MAX_DEPTH + " levels deep)"));
        } catch (IOException e) {
            throw malformed();
        }
    }

    private static void readValues(JsonParser parser, ObjectNode values) throws IOException {
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            if (parser.nextToken().isScalarValue()) {
                values.set(name, parser.readValueAsTree());
            }
            parser.skipChildren();
        }
    }

    private static void readStrings(JsonParser parser, ArrayNode strings) throws IOException {
        while (parser.nextToken() != JsonToken.END_ARRAY) { // The parser throws at a premature end.
            if (parser.hasToken(JsonToken.VALUE_STRING) && strings.size() < MAX_ARRAY_STRINGS) {
                strings.add(parser.getText());
            }
            parser.skipChildren();
        }
    }

    private static ProblemException malformed() {
        return new ProblemException(
                Problem.badRequest("the body is malformed (expected: one JSON object without duplicate names)"));
    }
}
