package io.shareddb.testing;

/** The JUnit tags that assign tests to tiers. An integration test without a tag runs in {@code .ci/nightly}. */
public final class Tags {
    /** Runs in {@code mvn verify}, and needs only a JDK and Maven. It accompanies {@link #CI}. */
    public static final String SMOKE = "smoke";

    /** Moves a unit test or a smoke test from {@code mvn verify} to {@code .ci/run}. */
    public static final String SLOW = "slow";

    /** Runs in {@code .ci/run}. The annotations of the shared clusters carry this tag. */
    public static final String CI = "ci";

    /** Uses a short leader timeout, which a busy machine can exceed. {@code .ci/run} runs no other test beside it. */
    public static final String FAULTS = "faults";

    /** Moves a slow test to {@code .ci/nightly}, although its class or its shared cluster has {@link #CI}. */
    public static final String NIGHTLY = "nightly";

    /** Tests backups, restores, imports or reseeds. The MySQL family has separate nightly stages for these tests. */
    public static final String COPIES = "copies";

    /** Also runs in the nightly stage that starts from the build of {@code .ci/previous-commit}. */
    public static final String UPGRADE = "upgrade";

    /** Runs on both MariaDB and MySQL in {@code .ci/run}, as the smoke tests do. It accompanies {@link #CI}. */
    public static final String BOTH_PRODUCTS = "both-products";

    /** Needs a container, another language's client or an external tool. Runs under {@code -Pcompat} only. */
    public static final String COMPAT = "compat";

    /** Tests the container image or the Compose files. It accompanies {@link #COMPAT}, and needs a Docker daemon. */
    public static final String CONTAINER = "container";

    /** Takes very long, mounts a disk or moves huge values. Runs under {@code -Psoak} only. */
    public static final String SOAK = "soak";

    /** Uses {@link Depth} or {@link Seed}, and therefore also runs under {@code -Psoak}. */
    public static final String RANDOM = "random";

    /** Needs Chromium. Runs under {@code -Pfull} only. */
    public static final String BROWSER = "browser";

    /** Runs only if the engine under test is MariaDB. */
    public static final String MARIADB = "mariadb";

    /** Runs only if the engine under test is MySQL. */
    public static final String MYSQL = "mysql";

    /** Tests the PostgreSQL family. A run that selects MySQL or an installed MariaDB does not repeat it. */
    public static final String POSTGRESQL = "postgresql";

    /** Tests the MongoDB family, and needs {@code mongod}. It never accompanies {@link #SMOKE}. */
    public static final String MONGODB = "mongodb";

    private Tags() {}
}
