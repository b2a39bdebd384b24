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
 * Runs a test class on the shared multi-process cluster of MongoDB. Its leader timeout is long enough
 * that a busy machine causes no failover.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@Tag(Tags.MONGODB)
@SharedDbTest(
        mode = NodeMode.PROCESS,
        settings = {"ENGINE_FAMILY=mongodb", "HANDSHAKE_TIMEOUT=1m"})
@Tag(Tags.CI)
public @interface OnMongoCluster {}
