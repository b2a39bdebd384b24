package io.shareddb.proxy.mongodb.command;

import io.shareddb.engine.mongodb.wire.BsonCursor;
import io.shareddb.engine.mongodb.wire.MalformedMessageException;
import io.shareddb.engine.mongodb.wire.Message;
import io.shareddb.engine.mongodb.wire.WriteTargets;
import org.bson.BsonBinaryWriter;
import org.bson.BsonDocument;
import org.bson.BsonDocumentReader;
import org.bson.io.BsonOutput;

/**
 * Makes a change stream fail when it reaches a restore of a collection that it watches. The engine alone would close a
 * collection's stream without an error, and would continue a database's stream as if no document had changed.
 *
 * <p>A restore renames each such collection from or to a staging name, which clients cannot use. The proxy adds a stage
 * that fails on this event. The engine thus finds the position itself, also for a stream that resumes later on another
 * node. The client's own fields are copied as bytes, because decoding would merge duplicate names. Stateless.
 */
public final class ChangeStreams {
    private static final int CONVERSION_FAILURE = 241;
    private static final String STAGING_PATTERN = "^" + WriteTargets.STAGING_PREFIX.replace(".", "[.]");

    /** The text that {@link #GUARD} fails to convert, and that the engine quotes in its error. */
    private static final String UNCONVERTIBLE = "'" + WriteTargets.STAGING_PREFIX + "rename'";

    private static final BsonDocument RESTORE_FILTER = BsonDocument.parse("""
            {operationType: 'rename', $or: [{'ns.coll': /%s/}, {'to.coll': /%<s/}]}""".formatted(STAGING_PATTERN));

    /** The engine would evaluate a constant text in advance. It cannot move a later filter before this stage. */
    private static final BsonDocument GUARD =
            BsonDocument.parse("""
            {$replaceWith: {$cond: {
              if: {$and: [{$eq: ['$operationType', 'rename']}, {$or: [
                {$regexMatch: {input: '$ns.coll', regex: '%s'}}, {$regexMatch: {input: '$to.coll', regex: '%<s'}}]}]},
              then: {$toInt: {$concat: ['%s', '$operationType']}},
              else: '$$ROOT'}}}""".formatted(STAGING_PATTERN, WriteTargets.STAGING_PREFIX));

    private ChangeStreams() {}

    /** Adds the stage if the request opens a change stream. Throws {@link MalformedMessageException}. */
    public static Message guard(Command command, Message request) {
        if (!command.name().equals("aggregate")) {
            return request;
        }
        BsonCursor pipeline = request.body().find("pipeline");
        BsonCursor first = pipeline.children();
        return first.next() && isStage(first, "$changeStream") && !pipeline.anyChild(stage -> !stage.isDocument())
                ? request.withBody(out -> writeCommand(request.body(), out))
                : request;
    }

    /** Replaces the error of the added stage with one that names the restore. Returns other replies unchanged. */
    public static Message explainFailure(Command command, Message reply) {
        BsonCursor body = reply.body();
        return body.find("code").number(0) == CONVERSION_FAILURE
                        && body.find("errmsg").string().contains(UNCONVERTIBLE)
                ? ProxyError.STREAM_REACHED_RESTORE.replyTo(command.envelope())
                : reply;
    }

    private static void writeCommand(BsonCursor field, BsonOutput out) {
        try (BsonBinaryWriter writer = new BsonBinaryWriter(out)) {
            writer.writeStartDocument();
            while (field.next()) {
                if (field.is("pipeline")) {
                    writer.writeStartArray("pipeline");
                    writeStages(field.children(), writer);
                    writer.writeEndArray();
                } else {
                    field.copyField(out);
                }
            }
            writer.writeEndDocument();
        }
    }

    /**
     * Keeps the client's leading filters before the guard, and lets the restore pass them. The engine applies those
     * filters to the oplog, before it looks up documents that are expensive to read or that may be missing.
     */
    private static void writeStages(BsonCursor stage, BsonBinaryWriter writer) {
        stage.next();
        writer.pipe(stage.children().reader());
        if (stage.next() && isStage(stage, "$match")) {
            writer.writeStartDocument();
            writer.writeStartDocument("$match");
            writer.writeStartArray("$or");
            writeLeadingFilters(stage, writer);
            writer.pipe(new BsonDocumentReader(RESTORE_FILTER));
            writer.writeEndArray();
            writer.writeEndDocument();
            writer.writeEndDocument();
        }
        writer.pipe(new BsonDocumentReader(GUARD));
        for (; stage.exists(); stage.next()) {
            writer.pipe(stage.children().reader());
        }
    }

    /** Writes the consecutive {@code $match} stages as one filter, and moves {@code stage} past them. */
    private static void writeLeadingFilters(BsonCursor stage, BsonBinaryWriter writer) {
        writer.writeStartDocument();
        writer.writeStartArray("$and");
        for (; isStage(stage, "$match"); stage.next()) {
            writer.pipe(stage.children().find("$match").children().reader());
        }
        writer.writeEndArray();
        writer.writeEndDocument();
    }

    private static boolean isStage(BsonCursor stage, String operator) {
        BsonCursor field = stage.children();
        return field.next() && field.is(operator) && field.isDocument() && !field.next();
    }
}
