package io.shareddb.junit;

import io.shareddb.node.config.Setting;
import java.io.IOException;
import java.sql.SQLException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;
import org.opentest4j.TestAbortedException;

/** Implements {@link SharedDbTest}. Nested classes use the cluster of their enclosing class. */
final class SharedDbExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback, ParameterResolver {
    private static final Namespace NAMESPACE = Namespace.create(SharedDbExtension.class);

    /** The lease that one annotated test class holds on the cluster. */
    private static final class Lease {
        final String ownerId;
        final TestCluster cluster;
        volatile boolean reusable;

        Lease(String ownerId, TestCluster cluster, boolean reusable) {
            this.ownerId = ownerId;
            this.cluster = cluster;
            this.reusable = reusable;
        }
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        lease(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        lease(context).cluster.awaitHealthy();
    }

    @Override
    public void afterEach(ExtensionContext context) throws IOException {
        Lease lease = lease(context);
        boolean reusable = lease.reusable && !hasFailed(context);
        lease.reusable = false; // Remains false if a step below throws.
        try {
            lease.cluster.restoreNodes();
            lease.cluster.assertEnginesEqual();
        } finally {
            lease.cluster.forwardLogs();
        }
        lease.reusable = reusable;
    }

    @Override
    public void afterAll(ExtensionContext context) throws SQLException {
        Lease lease = context.getStore(NAMESPACE).get(Lease.class, Lease.class);
        if (lease == null || !lease.ownerId.equals(context.getUniqueId())) {
            return;
        }
        if (lease.reusable && !hasFailed(context)) {
            sharedCluster(context).reset();
        } else {
            sharedCluster(context).close();
        }
    }

    private static boolean hasFailed(ExtensionContext context) {
        return context.getExecutionException()
                .filter(thrown -> !(thrown instanceof TestAbortedException))
                .isPresent();
    }

    /** Gives a test's constructor the same database as the test. */
    @Override
    public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
        return ExtensionContextScope.TEST_METHOD;
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == TestCluster.class || type == TestDatabase.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        TestCluster cluster = lease(context).cluster;
        if (parameter.getParameter().getType() == TestCluster.class) {
            return cluster;
        }
        Store store = context.getStore(NAMESPACE); // The store closes the database after the test or class.
        TestDatabase database = store.get(context.getUniqueId(), TestDatabase.class);
        if (database == null) {
            try {
                database = TestDatabase.create(cluster);
            } catch (SQLException e) {
                throw new ParameterResolutionException("cannot create a database: " + e.getMessage(), e);
            }
            store.put(context.getUniqueId(), database);
        }
        return database;
    }

    /** Acquires the cluster at the first call, which under {@code PER_CLASS} precedes {@link #beforeAll}. */
    private static Lease lease(ExtensionContext context) {
        Store store = context.getStore(NAMESPACE);
        Lease lease = store.get(Lease.class, Lease.class);
        Optional<SharedDbTest> declared = AnnotationSupport.findAnnotation(context.getElement(), SharedDbTest.class);
        if (lease != null) {
            if (declared.isPresent() && !lease.ownerId.equals(context.getUniqueId())) {
                throw new IllegalStateException(context.getDisplayName()
                        + " and its enclosing class both have @SharedDbTest (expected: only one)");
            }
            return lease;
        }
        SharedDbTest annotation = declared.orElseThrow();
        try {
            TestCluster cluster = sharedCluster(context).acquire(spec(annotation), annotation.exclusive());
            lease = new Lease(context.getUniqueId(), cluster, !annotation.exclusive());
        } catch (IOException | SQLException e) {
            throw new IllegalStateException("cannot start a test cluster: " + e.getMessage(), e);
        }
        store.put(Lease.class, lease);
        return lease;
    }

    private static ClusterSpec spec(SharedDbTest annotation) {
        Map<Setting, String> settings = new EnumMap<>(Setting.class);
        for (String text : annotation.settings()) {
            String[] parts = text.split("=", 2);
            Setting setting = Setting.ofVariable(parts[0].strip())
                    .filter(candidate -> parts.length == 2)
                    .orElseThrow(() -> new ExtensionConfigurationException("@SharedDbTest settings: " + text
                            + " (expected: NAME=VALUE with a name from docs/reference/settings.md)"));
            settings.put(setting, parts[1]);
        }
        return new ClusterSpec(annotation.nodes(), annotation.mode(), settings);
    }

    @SuppressWarnings("deprecation") // JUnit 5 lacks the replacement method.
    private static SharedCluster sharedCluster(ExtensionContext context) {
        return Objects.requireNonNull(context.getRoot()
                .getStore(NAMESPACE)
                .getOrComputeIfAbsent(SharedCluster.class, key -> new SharedCluster(), SharedCluster.class));
    }
}
