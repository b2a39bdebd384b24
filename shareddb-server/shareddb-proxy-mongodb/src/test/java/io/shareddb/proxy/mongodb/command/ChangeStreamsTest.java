package io.shareddb.proxy.mongodb.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.mongodb.wire.Message;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChangeStreamsTest {
    private static Message aggregate(String stages) {
        return Message.request(BsonDocument.parse("{aggregate: 'a', pipeline: [" + stages + "], $db: 'shop'}"));
    }

    private static Message guard(Message request) {
        return ChangeStreams.guard(Command.of(request), request);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{$match: {}}", "{$changeStream: 1}", "{$changeStream: {}}, 1"})
    void otherAndInvalidPipelinesPassUnchanged(String stages) {
        Message request = aggregate(stages);
        assertThat(guard(request)).isSameAs(request);
    }

    @Test
    void guardFollowsTheLeadingFilters() {
        Message request = aggregate("{$changeStream: {}}, {$match: {a: 1}}, {$match: {}}, {$unset: 'a'}, {$match: {}}");

        BsonDocument command = guard(request).body().decode();

        assertThat(command.keySet()).containsExactly("aggregate", "pipeline", "$db");
        assertThat(command.getArray("pipeline"))
                .extracting(stage -> stage.asDocument().getFirstKey())
                .containsExactly("$changeStream", "$match", "$replaceWith", "$unset", "$match");
        assertThat(command.toJson()).contains("{\"$or\": [{\"$and\": [{\"a\": 1}, {}]}, ");
    }

    @Test
    void filterKeepsBothConditionsOnOneField() {
        byte[] bytes = aggregate("{$changeStream: {}}, {$match: {price: {$gt: 1}, other: {$lt: 5}}}")
                .bytes();
        String twice = new String(bytes, ISO_8859_1).replace("other", "price");

        Message guarded = guard(Message.readRequest(twice.getBytes(ISO_8859_1)));

        assertThat(new String(guarded.bytes(), ISO_8859_1)).containsSubsequence("price", "$gt", "price", "$lt");
    }
}
