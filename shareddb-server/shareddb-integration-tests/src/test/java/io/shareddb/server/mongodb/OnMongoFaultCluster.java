package io.shareddb.server.mongodb;

import io.shareddb.junit.NodeMode;
import io.shareddb.junit.SharedDbTest;
import io.shareddb.testing.Tags;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Runs a test class on the shared MongoDB cluster for fault tests, which has a short leader timeout.
 * TLS is off, because these tests restart nodes often.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@Tag(Tags.MONGODB)
@SharedDbTest(
        mode = NodeMode.PROCESS,
        settings = {"ENGINE_FAMILY=mongodb", "LEADER_TIMEOUT=2s", "CLUSTER_TLS=off", "CLIENT_TLS=off"})
@Tag(Tags.FAULTS)
@Tag(Tags.CI)
@interface OnMongoFaultCluster {}
