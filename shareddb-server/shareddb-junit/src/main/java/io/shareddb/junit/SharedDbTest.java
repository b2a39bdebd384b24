package io.shareddb.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Runs a test class against a real cluster on this machine.
 *
 * <p>Constructors, tests and lifecycle methods can declare two kinds of parameters. A {@link TestDatabase} is an empty
 * database, which is dropped after the test, or after the class if a {@code @BeforeAll} method asked for it. The
 * {@link TestCluster} gives access to each node.
 *
 * <p>Classes with equal attributes share one cluster. One shared cluster runs at a time, so {@link
 * SharedClusterOrderer} avoids cluster restarts in a suite with several configurations. Annotated classes never run in
 * parallel with each other.
 *
 * <p>Each test begins on a healthy cluster. After each test, the extension restarts the nodes that the test has stopped
 * and fails the test unless all engines hold the same data. After each class, it drops the databases and accounts that
 * the class has created. It discards the cluster instead if a test has failed. A class must undo other global changes
 * itself, or be {@link #exclusive}.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ExtendWith(SharedDbExtension.class)
@ResourceLock("io.shareddb.junit.TestCluster")
public @interface SharedDbTest {
    /** The number of nodes, from 1 to 9. */
    int nodes() default 3;

    /** The mode in which the operators run. */
    NodeMode mode() default NodeMode.EMBEDDED;

    /** Settings of every node as {@code NAME=VALUE}, such as {@code ENGINE_FAMILY=postgresql}. */
    String[] settings() default {};

    /** Whether the class gets a new cluster, which no other class uses afterwards. */
    boolean exclusive() default false;
}
