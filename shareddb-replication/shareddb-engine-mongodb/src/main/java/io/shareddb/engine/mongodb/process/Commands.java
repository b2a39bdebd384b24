package io.shareddb.engine.mongodb.process;

import io.shareddb.log.io.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonValue;

/** Builds commands that contain users' documents. The driver's {@code Document} would decode and re-encode those. */
public final class Commands {
    private Commands() {}

    /** Builds a document from alternating names and values. A value is BSON, a string, an int, a boolean or a list. */
    public static BsonDocument document(Object... fields) {
        BsonDocument document = new BsonDocument();
        for (int i = 0; i < fields.length; i += 2) {
            document.put((String) fields[i], toBson(fields[i + 1]));
        }
        return document;
    }

    /** Returns a modifiable copy that lacks the given fields. */
    public static BsonDocument without(BsonDocument document, String... names) {
        BsonDocument copy = new BsonDocument();
        copy.putAll(document);
        List.of(names).forEach(copy::remove);
        return copy;
    }

    private static BsonValue toBson(Object value) {
        return switch (value) {
            case BsonValue bson -> bson;
            case List<?> list ->
                new BsonArray(list.stream().map(Commands::toBson).toList());
            case Integer number -> new BsonInt32(number);
            case Boolean flag -> BsonBoolean.valueOf(flag);
            default -> new BsonString((String) value);
        };
    }

    /** Returns the SHA-256 by which the engine names a user in the field {@code uid} of a logical session. */
    public static byte[] userDigest(String user, String database) {
        return Sha256.newDigest().digest((user + "@" + database).getBytes(StandardCharsets.UTF_8));
    }
}
