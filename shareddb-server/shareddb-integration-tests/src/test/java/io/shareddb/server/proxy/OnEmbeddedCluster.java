package io.shareddb.server.proxy;

import io.shareddb.junit.SharedDbTest;
import io.shareddb.testing.Tags;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/** Runs a test class on the shared cluster in this JVM. The root account has the password of {@link ProxyEngine}. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@SharedDbTest(settings = "DB_INIT_PASS=" + ProxyEngine.PASSWORD)
@Tag(Tags.CI)
@interface OnEmbeddedCluster {}
