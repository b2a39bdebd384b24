package io.shareddb.api.admin.check;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.shareddb.engine.mysql.check.Buckets;
import io.shareddb.engine.mysql.check.DatabaseObject;
import io.shareddb.engine.mysql.check.Fingerprint;
import io.shareddb.engine.mysql.check.LaterChanges;
import io.shareddb.engine.mysql.check.ReadView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** What the coordinator of a check asks of a node. */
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
    @JsonSubTypes.Type(Step.Repair.class)
})
sealed interface Step {
    /** Runs on the node's worker; the result travels as JSON. */
    Object run(CheckSession session) throws Exception;

    /** Returns the engine's series. */
    record Connect() implements Step {
        @Override
        public Object run(CheckSession session) throws IOException {
            return session.connect().prepare();
        }
    }

    /** Stops the relay. Returns a sequence number that the engine has not passed. */
    record Hold() implements Step {
        @Override
        public Object run(CheckSession session) {
            session.engine().gate().hold(ReadView.LEASE);
            return session.engine().archive().committed().seq();
        }
    }

    /** Returns the sequence number of the read. */
    record BeginOnLeader(long minSeq) implements Step {
        @Override
        public Object run(CheckSession session) throws IOException, InterruptedException {
            session.requireLeading();
            session.engine().gate().open();
            return session.view().beginOnLeader(session.engine().archive(), minSeq);
        }
    }

    /** Lets the relay go on once the read has begun. */
    record BeginOnFollower(long seq) implements Step {
        @Override
        public Object run(CheckSession session) throws IOException, InterruptedException {
            session.view()
                    .beginOnFollower(
                            session.engine().archive(), session.engine().gate(), seq);
            return seq;
        }
    }

    /** Returns all that the engine holds. */
    record ListObjects() implements Step {
        @Override
        public Object run(CheckSession session) throws IOException {
            return session.view().objects();
        }
    }

    /** Returns one for each object, in order. */
    record Fingerprints(List<DatabaseObject> objects, List<DatabaseObject> withRows) implements Step {
        @Override
        public Object run(CheckSession session) throws IOException {
            List<Fingerprint> all = new ArrayList<>();
            for (DatabaseObject object : objects) {
                all.add(session.view().fingerprint(object, withRows.contains(object)));
            }
            return all;
        }
    }

    /** See {@link LaterChanges}. */
    record FindChanged(List<DatabaseObject> objects, List<DatabaseObject> nonTransactional, long seq) implements Step {
        @Override
        public Object run(CheckSession session) throws InterruptedException {
            return LaterChanges.among(
                    objects, nonTransactional, session.engine().archive(), seq);
        }
    }

    /** See {@link ReadView#checksums}. */
    record Checksums(DatabaseObject table, Buckets part, int bits) implements Step {
        @Override
        public Object run(CheckSession session) throws IOException {
            return session.view().checksums(table, part, bits);
        }
    }

    /** See {@link ReadView#samples}. */
    record Samples(DatabaseObject table, Buckets part) implements Step {
        @Override
        public Object run(CheckSession session) throws IOException {
            return session.view().samples(table, part);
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
