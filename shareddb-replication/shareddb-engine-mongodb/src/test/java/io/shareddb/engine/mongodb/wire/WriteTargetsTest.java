package io.shareddb.engine.mongodb.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.bson.BsonDocument;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WriteTargetsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | insert: 'c', $db: 'a'
            false | insert: 'c.d', $db: 'a'
            false | insert: 'c', $db: 'b'
            true  | insert: 'system.buckets.c', $db: 'a'
            true  | insert: 'any', $db: 'whole'
            true  | dropDatabase: 1, $db: 'a'
            false | dropDatabase: 1, $db: 'b'
            true  | renameCollection: 'b.c', to: 'a.c', $db: 'admin'
            true  | cloneCollectionAsCapped: 'd', toCollection: 'c', $db: 'a'
            true  | bulkWrite: 1, nsInfo: [{ns: 'b.c'}, {ns: 'a.c'}], $db: 'admin'
            false | bulkWrite: 1, nsInfo: [{ns: 'b.c'}], $db: 'admin'
            true  | aggregate: 'd', pipeline: [{$out: 'c'}], $db: 'a'
            false | aggregate: 'd', pipeline: [{$match: {}}, {$out: 'e'}], $db: 'a'
            true  | aggregate: 'd', pipeline: [{$merge: {into: 'c'}}], $db: 'a'
            true  | aggregate: 'd', pipeline: [{$merge: {into: {db: 'a', coll: 'c'}}}], $db: 'b'
            false | aggregate: 'd', pipeline: [{$merge: {into: {db: 'b', coll: 'c'}}}], $db: 'a'
            true  | mapReduce: 'd', out: {reduce: 'c'}, $db: 'a'
            true  | applyOps: [{op: 'c', ns: 'a.$cmd', o: {drop: 'c'}}], $db: 'admin'
            false | applyOps: [{op: 'i', ns: 'a.d', o: {}}], $db: 'admin'
            """)
    void commandOverlapsWithASelection(boolean selected, String fields) {
        Message request = Message.request(BsonDocument.parse("{" + fields + "}"));
        assertThat(WriteTargets.anyMatch(request, name -> WriteTargets.isSelected(name, List.of("a.c", "whole"))))
                .isEqualTo(selected);
    }
}
