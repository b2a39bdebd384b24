package io.shareddb.api.admin.check;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.shareddb.cluster.role.reconcile.UnconfirmedTables;
import io.shareddb.engine.check.Buckets;
import io.shareddb.engine.check.Checksummer;
import io.shareddb.engine.check.ConsistentRead;
import io.shareddb.engine.check.DatabaseObject;
import io.shareddb.log.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** A step that the coordinator of a self-check runs on a node. */
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "type")
@JsonSubTypes({
    @JsonSubTypes.Type(Step.Connect.class),
    @JsonSubTypes.Type(Step.Hold.class),
    @JsonSubTypes.Type(Step.BeginOnLeader.class),
    @JsonSubTypes.Type(Step.BeginOnFollower.class),
    @JsonSubTypes.Type(Step.ListObjects.class),
    @JsonSubTypes.Type(Step.Fingerprints.class),
    @JsonSubTypes.Type(Step.FindChanged.class),
    @JsonSubTypes.Type(Step.Checksums.class),
    @JsonSubTypes.Type(Step.Samples.class),
    @JsonSubTypes.Type(Step.ListUnconfirmed.class),
    @JsonSubTypes.Type(Step.Confirm.class),
    @JsonSubTypes.Type(Step.Quarantine.class),
    @JsonSubTypes.Type(Step.Acquit.class),
    @JsonSubTypes.Type(Step.Repair.class)
})
sealed interface Step {
    /** Runs this step on the node's worker thread. The result is sent to the coordinator as JSON. */
    Object run(CheckSession session) throws Exception;

    /** Connects to the engine and returns its version number. */
    record Connect() implements Step {
        @Override
        public Object run(CheckSession session) throws IOException {
            return session.connect().prepare();
        }
    }

    /** Pauses replication, and returns an upper bound for the engine's sequence number. */
    record Hold() implements Step {
        @Override
        public Object run(CheckSession session) {
            session.engine().checksummer().pause();
            return session.engine().history().committed().seq();
        }
    }

    /** Begins the consistent read on the leader and returns its sequence number. */
    record BeginOnLeader(long minSeq) implements Step {
        @Override
        public Object run(CheckSession session) throws IOException, InterruptedException {
            session.requireLeader();
            session.engine().checksummer().resume();
            return session.consistentRead().beginOnLeader(minSeq);
        }
    }

    /** Begins the consistent read on a follower and then resumes replication. */
    record BeginOnFollower(long seq) implements Step {
        @Override
        public Object run(CheckSession session) throws IOException, InterruptedException {
            session.consistentRead().beginOnFollower(seq);
            return seq;
        }
    }

    /** Lists all objects in the engine. */
    record ListObjects() implements Step {
        @Override
        public Object run(CheckSession session) throws IOException {
            return session.consistentRead().objects();
        }
    }

    /** Returns one fingerprint for each object, in the same order. */
    record Fingerprints(List<DatabaseObject> objects, List<DatabaseObject> withRows) implements Step {
        @Override
        public Object run(CheckSession session) throws IOException {
            return session.consistentRead().fingerprints(objects, Set.copyOf(withRows)::contains);
        }
    }

    /** Finds the objects that changed after {@code seq}. See {@link Checksummer#findChanged}. */
    record FindChanged(List<DatabaseObject> objects, List<DatabaseObject> nonTransactional, long seq) implements Step {
        @Override
        public Object run(CheckSession session) throws InterruptedException {
            return session.engine().checksummer().findChanged(objects, nonTransactional, seq);
        }
    }

    /** Computes the checksums of a table's buckets. See {@link ConsistentRead#checksums}. */
    record Checksums(DatabaseObject table, Buckets part, int bits) implements Step {
        @Override
        public Object run(CheckSession session) throws IOException {
            return session.consistentRead().checksums(table, part, bits);
        }
    }

    /** Reads sample rows from a table's buckets. See {@link ConsistentRead#samples}. */
    record Samples(DatabaseObject table, Buckets part) implements Step {
        @Override
        public Object run(CheckSession session) throws IOException {
            return session.consistentRead().samples(table, part);
        }
    }

    /** Returns the tables that await a comparison with the leader. */
    record ListUnconfirmed() implements Step {
        @Override
        public Object run(CheckSession session) {
            return session.engine().unconfirmedTables().pending();
        }
    }

    /** Records that the tables equal the leader's. See {@link UnconfirmedTables#confirm}. */
    record Confirm(UnconfirmedTables.Pending compared) implements Step {
        @Override
        public Object run(CheckSession session) {
            return session.engine().unconfirmedTables().confirm(compared);
        }
    }

    /** Takes a follower out of service, because {@code objects} differ from those of the member {@code leader}. */
    record Quarantine(String leader, Set<String> objects) implements Step {
        @Override
        public Object run(CheckSession session) {
            session.requireFollowerOf(new NodeId(leader));
            session.engine().unconfirmedTables().addDiffering(objects);
            return true;
        }
    }

    /** Ends a quarantine, unless one of the objects that caused it is {@code unverified}. */
    record Acquit(Set<String> unverified) implements Step {
        @Override
        public Object run(CheckSession session) {
            session.engine().unconfirmedTables().retainDiffering(unverified);
            return true;
        }
    }

    /** Reseeds the node from one of {@code donors}, which are member ids. */
    record Repair(Set<String> donors) implements Step {
        @Override
        public Object run(CheckSession session) throws InterruptedException, ExecutionException, TimeoutException {
            session.reseed(donors);
            return true;
        }
    }
}
