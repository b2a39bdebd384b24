package io.shareddb.server.postgresql;

import io.shareddb.junit.NodeMode;
import io.shareddb.junit.SharedDbTest;
import io.shareddb.testing.Tags;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Runs a test class on the shared PostgreSQL cluster for fault tests, which has a short leader timeout and a short log
 * retention. TLS is off, because these tests restart and reseed nodes often.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@Tag(Tags.POSTGRESQL)
@SharedDbTest(
        mode = NodeMode.PROCESS,
        settings = {
            "ENGINE_FAMILY=postgresql",
            "ENGINE_OPTIONS=--max_prepared_transactions=10",
            "LEADER_TIMEOUT=2s",
            "HISTORY_RETENTION_SIZE=16MB",
            "CLUSTER_TLS=off",
            "CLIENT_TLS=off"
        })
@Tag(Tags.FAULTS)
@Tag(Tags.CI)
@interface OnPostgresFaultCluster {}
