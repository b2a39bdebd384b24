package io.shareddb.proxy.mongodb.command;

import io.shareddb.engine.mongodb.wire.Message;
import java.util.List;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;

/** Presents the primary as a {@code mongos}, so that drivers keep the address that they dialed. Stateless. */
public final class Hello {
    /** Without {@code topologyVersion}, drivers poll, and never learn that the engine behind the proxy has changed. */
    private static final List<String> HIDDEN_FIELDS = List.of("""
            setName setVersion hosts passives arbiters primary me secondary electionId lastWrite tags \
            topologyVersion compression""".split(" "));

    private Hello() {}

    /** Rewrites the engine's successful reply to a handshake. */
    public static BsonDocument rewrite(Message reply, int maxMessageBytes) {
        BsonDocument hello = reply.body().decode();
        HIDDEN_FIELDS.forEach(hello::remove);
        return hello.append("msg", new BsonString("isdbgrid"))
                .append("maxMessageSizeBytes", new BsonInt32(maxMessageBytes));
    }
}
