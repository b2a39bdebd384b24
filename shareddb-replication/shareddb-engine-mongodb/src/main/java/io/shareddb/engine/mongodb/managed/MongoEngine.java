package io.shareddb.engine.mongodb.managed;

import io.shareddb.engine.Credentials;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.EngineInfo;
import io.shareddb.engine.ReplicaSetEngine;
import io.shareddb.engine.mongodb.oplog.CaptureBarrier;
import io.shareddb.engine.mongodb.oplog.OplogPosition;
import io.shareddb.engine.mongodb.process.Mongod;
import io.shareddb.engine.mongodb.process.MongodProgram;
import io.shareddb.log.Members;
import io.shareddb.log.NodeId;
import io.shareddb.log.history.ReadableHistory;
import io.shareddb.log.io.Estimate;
import io.shareddb.log.position.EnginePosition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonValue;
import org.bson.Document;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Administers one running member of the replica set. Thread-safe.
 *
 * @see <a href="https://www.mongodb.com/docs/manual/reference/command/nav-replication/">Replication commands</a>
 */
final class MongoEngine implements ReplicaSetEngine {
    private static final Logger log = LoggerFactory.getLogger(MongoEngine.class);
    private static final Set<String> UNCONFIGURED_ERRORS = Set.of("NotYetInitialized", "InvalidReplicaSetConfig");
    private static final Set<String> HEALTHY_STATES = Set.of("PRIMARY", "SECONDARY");
    private static final Document MAJORITY = new Document("w", "majority");
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
    private static final Duration ELECTION_RETRY_DELAY = Duration.ofMillis(50);
    private static final int STEP_DOWN_SECONDS = 10;
    private static final int MIN_CATCH_UP_SECONDS = 3;

    /** A change of uniqueness can make two indexes equivalent. The initial sync then fails to create the second. */
    private static final String EQUIVALENT_INDEXES = """
            {aggregate: 1, cursor: {}, readConcern: {level: 'local'}, pipeline: [
              {$listCatalog: {}}, {$unwind: '$md.indexes'}, {$project: {ns: 1, spec: '$md.indexes.spec'}},
              {$group: {ns: {$first: '$ns'}, names: {$push: '$spec.name'}, _id: [
                '$ns', '$spec.key', '$spec.collation', '$spec.partialFilterExpression', '$spec.wildcardProjection',
                {$not: '$spec.unique'}, {$not: '$spec.sparse'}]}},
              {$match: {'names.1': {$exists: true}}}, {$project: {_id: 0}}, {$limit: 1}]}""";

    private static final String INDEX_BUILDS_WITH_VOTES = """
            {find: 'system.indexBuilds', filter: {'commitReadyMembers.0': {$exists: true}},
             projection: {commitReadyMembers: 1}, batchSize: 1000, singleBatch: true, readConcern: {level: 'local'}}""";

    private final Mongod server;
    private final String cluster;
    private final Credentials account;
    private final FeatureVersion featureVersion;

    MongoEngine(Mongod server, String cluster, Credentials account, FeatureVersion featureVersion) {
        this.featureVersion = featureVersion;
        this.server = server;
        this.cluster = cluster;
        this.account = account;
    }

    @Override
    public EngineInfo info() {
        return new EngineInfo(
                MongodProgram.PRODUCT,
                server.home().program().version().toString(),
                server.home().port());
    }

    @Override
    public MemberState memberState() {
        BsonDocument status;
        try {
            status = server.admin("replSetGetStatus");
        } catch (EngineException e) {
            if (UNCONFIGURED_ERRORS.contains(Mongod.errorCode(e))) {
                return MemberState.UNCONFIGURED;
            }
            throw e;
        }
        String state = members(status)
                .filter(member -> flag(member, "self"))
                .map(MongoEngine::stateName)
                .findFirst()
                .orElse("");
        server.setSyncProgress(
                state.equals("STARTUP2") && status.get("initialSyncStatus") instanceof BsonDocument sync
                        ? describeSync(sync)
                        : "");
        if (HEALTHY_STATES.contains(state)) {
            featureVersion.refresh(server);
        }
        return switch (state) {
            case "PRIMARY" -> MemberState.PRIMARY;
            case "SECONDARY" -> MemberState.SECONDARY;
            case "STARTUP2" -> status.containsKey("initialSyncStatus") ? MemberState.SYNCING : MemberState.RECOVERING;
            default -> flag(status, "tooStale") ? MemberState.STALE : MemberState.RECOVERING;
        };
    }

    @Override
    public Set<NodeId> findHealthy(List<NodeId> members) {
        Set<String> healthy = healthyHosts();
        return members.stream()
                .filter(member -> healthy.contains(ReplicaSetConfig.host(member)))
                .collect(Collectors.toSet());
    }

    private Set<String> healthyHosts() {
        return members(server.admin("replSetGetStatus"))
                .filter(member -> HEALTHY_STATES.contains(stateName(member)))
                .map(member -> member.getString("name").getValue())
                .collect(Collectors.toSet());
    }

    @Override
    public Write lastWrite() {
        BsonDocument optimes = server.admin("replSetGetStatus").getDocument("optimes");
        return new Write(
                OplogPosition.of(0, optimes.getDocument("appliedOpTime")).writeOrder(),
                optimes.getDateTime("lastAppliedWallTime").getValue());
    }

    private static String describeSync(BsonDocument sync) {
        BsonInt32 none = new BsonInt32(0);
        long millisLeft =
                sync.getNumber("remainingInitialSyncEstimatedMillis", none).longValue();
        return sync.getNumber("approxTotalBytesCopied", none).longValue() / 1_000_000 + " of "
                + sync.getNumber("approxTotalDataSize", none).longValue() / 1_000_000 + " MB copied"
                + (millisLeft > 0 ? Estimate.describe(Duration.ofMillis(millisLeft)) : "");
    }

    private static Stream<BsonDocument> members(BsonDocument status) {
        return status.getArray("members").stream().map(BsonValue::asDocument);
    }

    private static String stateName(BsonDocument member) {
        return member.getString("stateStr").getValue();
    }

    private static boolean flag(BsonDocument document, String name) {
        return document.getBoolean(name, BsonBoolean.FALSE).getValue();
    }

    @Override
    public void initiate(Members members) {
        ReplicaSetConfig config = ReplicaSetConfig.initial(cluster, members);
        server.admin(new Document("replSetInitiate", config.document()), READ_TIMEOUT);
        log.info("initiated the replica set: members={}", config);
    }

    @Override
    public void initialize() {
        if (server.admin(new Document("usersInfo", account.user()), READ_TIMEOUT)
                .getArray("users")
                .isEmpty()) {
            server.admin(
                    new Document("createUser", account.user())
                            .append("pwd", account.password())
                            .append("roles", List.of("root")),
                    READ_TIMEOUT);
        }
        // This write also waits until a majority has the account.
        commit(new Document("setDefaultRWConcern", 1).append("defaultWriteConcern", MAJORITY), READ_TIMEOUT);
    }

    @Override
    public void captureMarker(ReadableHistory history) {
        commit(new Document("appendOplogNote", 1).append("data", new Document("msg", "reseed")), LEADER_READ_TIMEOUT);
        new CaptureBarrier(server, history).await();
    }

    @Override
    public Optional<String> findSyncObstacle() {
        return server
                .admin(BsonDocument.parse(EQUIVALENT_INDEXES), READ_TIMEOUT)
                .getDocument("cursor")
                .getArray("firstBatch")
                .stream()
                .findFirst()
                .map(indexes -> "MongoDB cannot copy the equivalent indexes " + indexes + ". Drop all but one of them");
    }

    private void commit(Document write, Duration timeout) {
        BsonValue error =
                server.admin(write.append("writeConcern", MAJORITY), timeout).get("writeConcernError");
        if (error != null) {
            throw new EngineException("no majority has stored the write: " + error);
        }
    }

    @Override
    public boolean reconfigure(Members members) {
        while (true) {
            Set<String> healthy = healthyHosts();
            ReplicaSetConfig config = readConfig();
            Optional<ReplicaSetConfig> next = config.next(members, healthy);
            if (next.isEmpty()) {
                boolean recounted = recountIndexVotes();
                return recounted && config.matches(members);
            }
            if (!next.get().hasQuorum(healthy)) {
                throw new EngineException("no majority of " + next.get() + " would have the data and be reachable");
            }
            server.admin(new Document("replSetReconfig", next.get().document()), LEADER_READ_TIMEOUT);
            log.info("changed the replica set: members={}", next.get());
        }
    }

    /**
     * Lets the index builds finish that have waited only for a former voter. The engine checks a build's commit quorum
     * when a vote arrives, but not when its members change, so this method repeats a vote that the engine has recorded.
     *
     * @return false if a later call must try again, for example because one of the builds has just ended
     */
    private boolean recountIndexVotes() {
        try {
            BsonDocument reply = server.run("config", BsonDocument.parse(INDEX_BUILDS_WITH_VOTES), LEADER_READ_TIMEOUT);
            for (BsonValue entry : reply.getDocument("cursor").getArray("firstBatch")) {
                BsonDocument build = entry.asDocument();
                server.admin(
                        new BsonDocument("voteCommitIndexBuild", build.getBinary("_id"))
                                .append(
                                        "hostAndPort",
                                        build.getArray("commitReadyMembers").get(0)),
                        LEADER_READ_TIMEOUT);
            }
            return true;
        } catch (EngineException e) {
            log.debug("cannot recount the votes of the index builds now", e);
            return false;
        }
    }

    @Override
    public void recover(List<String> formerClusters, Members members) {
        ReplicaSetConfig config = readConfig();
        if (formerClusters.contains(config.cluster())) {
            ReplicaSetConfig forced = config.replacedBy(cluster, members);
            server.admin(new Document("replSetReconfig", forced.document()).append("force", true), READ_TIMEOUT);
            log.warn("forced the configuration of the recovered replica set: members={}", forced);
        }
    }

    private ReplicaSetConfig readConfig() {
        return new ReplicaSetConfig(server.admin("replSetGetConfig").getDocument("config"));
    }

    @Override
    public void stepUp(Duration timeout) {
        // An engine that lags by a few changes loses at first, but may receive them in a moment.
        long retryUntilNanos = System.nanoTime() + timeout.toNanos() / 3;
        while (memberState() != MemberState.PRIMARY) {
            try {
                unfreeze();
                server.admin(new Document("replSetStepUp", 1), timeout);
            } catch (EngineException e) {
                if (System.nanoTime() - retryUntilNanos > 0 && memberState() != MemberState.PRIMARY) {
                    throw e;
                }
                server.awaitExit(ELECTION_RETRY_DELAY);
            }
        }
        // The winner first applies all changes that it has received.
        long deadlineNanos = System.nanoTime() + READ_TIMEOUT.toNanos();
        while (!flag(server.admin("hello"), "isWritablePrimary")) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new EngineException(
                        "the engine is still applying changes after " + READ_TIMEOUT.toSeconds() + "s");
            }
            if (server.awaitExit(POLL_INTERVAL) || memberState() != MemberState.PRIMARY) {
                throw new EngineException("the engine stepped down before it accepted writes");
            }
        }
        awaitMajoritySnapshot();
    }

    /**
     * Waits briefly for the first majority-committed snapshot after a restart. Until then, the engine cannot read its
     * signing keys, and rejects each client's cluster time with {@code KeyNotFound}, which drivers do not retry.
     */
    private void awaitMajoritySnapshot() {
        long deadlineNanos = System.nanoTime() + LEADER_READ_TIMEOUT.toNanos();
        while (!hasMajoritySnapshot()) {
            if (System.nanoTime() - deadlineNanos > 0 || server.awaitExit(POLL_INTERVAL)) {
                return;
            }
        }
    }

    private boolean hasMajoritySnapshot() {
        return server.admin("replSetGetStatus").getDocument("optimes").get("readConcernMajorityOpTime")
                        instanceof BsonDocument snapshot
                && snapshot.getTimestamp("ts").getValue() != 0;
    }

    /** Steps down once a majority has all writes, so that even those with a weaker write concern survive. */
    @Override
    public boolean closeForWrites(Duration timeout) {
        long seconds = Math.max(MIN_CATCH_UP_SECONDS, timeout.toSeconds());
        if (members(server.admin("replSetGetStatus"))
                .noneMatch(member -> stateName(member).equals("SECONDARY"))) {
            return false;
        }
        server.admin(
                new Document("replSetStepDown", STEP_DOWN_SECONDS).append("secondaryCatchUpPeriodSecs", seconds),
                CLOSE_READ_TIMEOUT.plusSeconds(seconds));
        unfreeze(); // The next primary can step down only while another member is electable.
        return true;
    }

    /** Ends the ban on elections that follows a step-down. */
    private void unfreeze() {
        server.admin(new Document("replSetFreeze", 0), LEADER_READ_TIMEOUT);
    }

    @Override
    public boolean awaitApplied(EnginePosition position, Duration timeout) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (position instanceof OplogPosition wanted && !hasApplied(wanted)) {
            if (System.nanoTime() - deadlineNanos >= 0 || server.awaitExit(POLL_INTERVAL)) {
                return false;
            }
        }
        return true;
    }

    private boolean hasApplied(OplogPosition position) {
        BsonDocument hello = server.admin("hello");
        return hello.containsKey("lastWrite")
                && hello.getDocument("lastWrite")
                                .getDocument("opTime")
                                .getTimestamp("ts")
                                .compareTo(position.timestamp())
                        >= 0;
    }
}
