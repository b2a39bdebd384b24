package io.shareddb.engine.mongodb.backup;

import static io.shareddb.engine.mongodb.process.Commands.document;

import io.shareddb.engine.EngineProcess;
import io.shareddb.engine.backup.RestoreEngine;
import io.shareddb.engine.backup.RestoreException;
import io.shareddb.engine.backup.RestoreException.Outcome;
import io.shareddb.engine.backup.ScratchInstance;
import io.shareddb.engine.backup.TaskContext;
import io.shareddb.engine.mongodb.managed.ManagedMongo;
import io.shareddb.engine.mongodb.oplog.CaptureBarrier;
import io.shareddb.engine.mongodb.process.Commands;
import io.shareddb.engine.mongodb.process.KeyFile;
import io.shareddb.engine.mongodb.process.Mongod;
import io.shareddb.engine.mongodb.process.RawCursor;
import io.shareddb.engine.mongodb.wire.Message;
import io.shareddb.engine.mongodb.wire.WriteTargets;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.Document;
import org.bson.RawBsonDocument;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores collections from a scratch server. A restore copies those that differ to staging collections while clients
 * keep writing. It then closes the fence, compares the others again, commits its {@link RestoreJournal}, and renames
 * the copies. Thread-safe.
 */
public record MongoRestores(RestoreEngine.Cluster cluster) implements RestoreEngine {
    private static final Logger log = LoggerFactory.getLogger(MongoRestores.class);

    private static final Pattern LOCKED_RESOURCE = Pattern.compile("(?s)\\{\\d+: (Database|Collection), \\d+, (.+)}");
    private static final Pattern SESSION_ID = Pattern.compile("[-0-9a-f]{36}");

    private static final String CLIENT_WRITES = """
            {$match: {$nor: [{'effectiveUsers.user': '__system'}, {lsid: null, effectiveUsers: null}], $or: [
                {transaction: {$exists: true}}, {op: {$in: ['insert', 'update', 'remove']}}, {'locks.Global': 'w'},
                {'command.pipeline.$out': {$exists: true}}, {'command.mapReduce': {$exists: true}},
                {'command.createIndexes': {$exists: true}}, {'command.pipeline.$merge': {$exists: true}}]}}""";

    /** Returns whether the new primary {@code engine} must complete or undo a restore before clients write. Blocks. */
    public static boolean hasUnfinishedRestore(EngineProcess engine) {
        return new RestoreJournal(new Storage(((ManagedMongo) engine).server().client())).exists();
    }

    private Mongod server() {
        return ((ManagedMongo) cluster.engine().get()).server();
    }

    @Override
    public Plan planRestore(ScratchInstance source, List<String> only, boolean exact, TaskContext task) {
        Mongod server = server();
        TaskContext.Listener failAfterElection = phase -> {
            if (cluster.fence().isUnfinished()) { // Clients cannot write until this restore has ended.
                throw new IOException("an election has interrupted a restore");
            }
            task.report(phase);
        };
        TaskContext untilReelected = new TaskContext(task.directory(), failAfterElection, task.meter());
        return new Plan() {
            @Override
            public RestorePreview preview() throws IOException {
                return Storage.call(() -> new RestoreDiff(request(), Map.of()).preview());
            }

            @Override
            public RestoreResult apply(TaskContext.Listener beforeCommit) throws IOException {
                return apply(phase -> {}, beforeCommit);
            }

            @Override
            public RestoreResult apply(TaskContext.Listener afterStaging, TaskContext.Listener beforeCommit)
                    throws IOException {
                return restore(
                        Storage.call(this::request),
                        new CaptureBarrier(server, cluster.history()),
                        afterStaging,
                        beforeCommit);
            }

            private RestoreDiff.Request request() {
                return new RestoreDiff.Request(
                        ((ScratchMongod) source).settle(), new Storage(server.client()), only, exact, untilReelected);
            }
        };
    }

    private RestoreResult restore(
            RestoreDiff.Request request,
            CaptureBarrier barrier,
            TaskContext.Listener afterStaging,
            TaskContext.Listener beforeCommit)
            throws RestoreException {
        RestoreJournal journal = new RestoreJournal(request.live());
        Outcome outcome = Outcome.NOT_APPLIED;
        try {
            journal.begin();
            RestoreDiff early = stage(request, Map.of());
            barrier.await(); // The history catches up with the copies while clients can still write.
            afterStaging.onProgress("Copied the collections");
            cluster.fence().closeFor(request.only());
            abortClientWrites(request.live(), request.only());
            RestoreDiff diff = stage(request, early.copies());
            journal.prepare(diff.steps());
            abortClientWrites(request.live(), request.only()); // A request may have been on its way to the engine.
            barrier.await();
            long undoSeq = cluster.history().committed().seq();
            beforeCommit.onProgress("Replacing the collections");
            outcome = Outcome.UNKNOWN;
            journal.commit();
            outcome = Outcome.APPLIED;
            List<String> failures = journal.finish();
            if (!failures.isEmpty()) {
                outcome = Outcome.INCOMPLETE;
                throw new IOException(String.join("; ", failures));
            }
            barrier.await();
            RestorePreview changes = diff.preview();
            return new RestoreResult(
                    undoSeq, cluster.history().committed().seq(), changes.tables(), changes.definitions(), List.of());
        } catch (IOException | RuntimeException e) {
            if (outcome != Outcome.INCOMPLETE && !(outcome == Outcome.NOT_APPLIED && discard(journal))) {
                cluster.fence().setUnfinished(true);
            }
            throw new RestoreException(outcome, new IOException(Storage.reason(e), e));
        } finally {
            cluster.fence().setApplying(false);
        }
    }

    /** Copies the collections that differ and are not staged yet. */
    private static RestoreDiff stage(RestoreDiff.Request request, Map<Namespace, RestoreDiff.Copy> staged)
            throws IOException {
        RestoreDiff diff = new RestoreDiff(request, staged);
        if (!diff.preview().obstacles().isEmpty()) {
            throw new IOException(String.join(" ", diff.preview().obstacles()));
        }
        Loader loader = new Loader(request.live());
        for (RestoreDiff.Copy copy : diff.copies().values()) {
            if (!copy.equals(staged.get(copy.collection().namespace()))) {
                loader.load(
                        copy.staging(),
                        copy.collection(),
                        sink -> request.source().scan(copy.collection(), request.task(), "Copying", sink));
            }
        }
        loader.applyCaps();
        return diff;
    }

    /** Ends the writes to the selection that began before the fence closed. A transaction would block the renames. */
    private static void abortClientWrites(Storage live, List<String> only) {
        Set<String> lockOwners = lockOwners(live, only);
        BsonDocument all = document("$currentOp", document("allUsers", true, "idleSessions", true));
        // An idle session names its user only by a digest.
        byte[] operator = Commands.userDigest(KeyFile.USER, "local");
        BsonDocument ofClients = document("$match", document("lsid.uid", document("$ne", new BsonBinary(operator))));
        try (RawCursor cursor = live.aggregate(all, ofClients, BsonDocument.parse(CLIENT_WRITES))) {
            for (RawBsonDocument next = cursor.next(); next != null; next = cursor.next()) {
                boolean selected = only.isEmpty() || usesSelection(next, only, lockOwners);
                if (selected && !next.containsKey("lsid")) {
                    live.client().getDatabase("admin").runCommand(document("killOp", 1, "op", next.getNumber("opid")));
                } else if (selected) {
                    BsonDocument session = Commands.without(next.getDocument("lsid"), "txnNumber", "txnUUID");
                    live.client().getDatabase("admin").runCommand(document("killSessions", List.of(session)));
                }
            }
        }
    }

    private static boolean usesSelection(BsonDocument operation, List<String> only, Set<String> lockOwners) {
        Predicate<String> selected = namespace -> WriteTargets.isSelected(namespace, only);
        return (operation.get("ns") instanceof BsonString namespace && selected.test(namespace.getValue()))
                || (operation.get("command") instanceof BsonDocument command
                        && WriteTargets.anyMatch(Message.request(command), selected))
                || (operation.get("lsid") instanceof BsonDocument session
                        && lockOwners.contains(session.getBinary("id").asUuid().toString()));
    }

    /** Returns the sessions that have locked a selected collection. Only its locks reveal what a transaction uses. */
    private static Set<String> lockOwners(Storage live, List<String> only) {
        Document reply = live.client().getDatabase("admin").runCommand(document("lockInfo", 1));
        return reply.getList("lockInfo", Document.class).stream()
                .filter(lock -> {
                    Matcher resource = LOCKED_RESOURCE.matcher(lock.getString("resourceId"));
                    return resource.matches()
                            && (resource.group(1).equals("Database")
                                    ? only.contains(resource.group(2))
                                    : WriteTargets.isSelected(resource.group(2), only));
                })
                .flatMap(lock -> lock.getList("granted", Document.class).stream())
                .flatMap(owner -> SESSION_ID.matcher(owner.get("debugInfo", "")).results())
                .map(MatchResult::group)
                .collect(Collectors.toSet());
    }

    /** Deletes the copies of an uncommitted restore, even if it was cancelled. Returns whether that succeeded. */
    private static boolean discard(RestoreJournal journal) {
        boolean interrupted = Thread.interrupted();
        try {
            return journal.finish().isEmpty();
        } catch (RuntimeException e) {
            log.debug("cannot delete the staging collections now", e);
            return false;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public List<String> recover() throws IOException {
        List<String> failures = Storage.call(new RestoreJournal(new Storage(server().client()))::finish);
        cluster.fence().setUnfinished(false);
        return failures;
    }
}
