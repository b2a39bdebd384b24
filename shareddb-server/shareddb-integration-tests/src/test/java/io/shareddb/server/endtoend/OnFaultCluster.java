package io.shareddb.server.endtoend;

import io.shareddb.junit.NodeMode;
import io.shareddb.junit.SharedDbTest;
import io.shareddb.testing.Tags;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Runs a test class on the shared multi-process cluster for fault tests, which has the default leader timeout and a
 * short log retention. TLS is off, because these tests restart and reseed nodes often. The feature cluster covers
 * restarts and reseeds with TLS.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@SharedDbTest(
        mode = NodeMode.PROCESS,
        settings = {"LEADER_TIMEOUT=1s", "HISTORY_RETENTION_SIZE=16MB", "CLUSTER_TLS=off", "CLIENT_TLS=off"})
@Tag(Tags.FAULTS)
@Tag(Tags.CI)
@interface OnFaultCluster {}
