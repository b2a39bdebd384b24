package io.shareddb.server.proxy;

import io.shareddb.junit.SharedDbTest;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Runs a test class on the shared cluster in this JVM. The root account has the password of {@link ProxyEngine}. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@SharedDbTest(settings = "DB_INIT_PASS=" + ProxyEngine.PASSWORD)
@interface OnEmbeddedCluster {}
