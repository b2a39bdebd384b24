package io.shareddb.server.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.shareddb.junit.SharedClusterOrderer;
import io.shareddb.junit.SharedDbTest;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.MySqlContent;
import io.shareddb.testing.ExpectedLog;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs sample application test classes in a separate JUnit launcher. The orderer sorts the classes by name. */
@ExpectedLog("was removed from the cluster")
class SharedDbTestIT {
    private static final List<TestCluster> clusters = new CopyOnWriteArrayList<>();

    @Test
    void classesShareACleanClusterUntilATestFails() {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(
                                        selectClass(Step3Fresh.class),
                                        selectClass(Step2Diverging.class),
                                        selectClass(Step1Untidy.class),
                                        selectClass(Misspelled.class))
                                .configurationParameter(
                                        "junit.jupiter.testclass.order.default", SharedClusterOrderer.class.getName())
                                .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "false")
                                .build(),
                        listener);

        assertThat(listener.getSummary().getFailures())
                .map(failure -> failure.getException().toString())
                .satisfiesExactlyInAnyOrder(
                        message -> assertThat(message).contains("READ_CONSISTENZY=strong (expected: NAME=VALUE"),
                        message -> assertThat(message).contains("the engines differ", "`planted`.`t`"));
        assertThat(listener.getSummary().getTestsSucceededCount()).isEqualTo(2);
        assertThat(clusters)
                .hasSize(3)
                .allSatisfy(cluster -> assertThat(cluster.directory()).doesNotExist());
        assertThat(clusters.get(1)).isSameAs(clusters.get(0)).isNotSameAs(clusters.get(2));
    }

    @SharedDbTest(nodes = 2)
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    static class Step1Untidy {
        private final TestDatabase classDatabase;

        Step1Untidy(TestCluster cluster, TestDatabase classDatabase) {
            clusters.add(cluster);
            this.classDatabase = classDatabase;
        }

        @Nested
        class Inner {
            @Test
            void leavesAccountsADatabaseATransactionAndANode(TestCluster cluster, TestDatabase methodDatabase)
                    throws Exception {
                assertThat(methodDatabase.name()).isNotEqualTo(classDatabase.name());
                cluster.leader()
                        .execute(
                                "CREATE USER leftover",
                                "CREATE ROLE forgotten",
                                "CREATE DATABASE leftover",
                                "CREATE TABLE " + methodDatabase.name() + ".t (id INT PRIMARY KEY)");
                Statement forgotten =
                        cluster.follower().connect(methodDatabase.name()).createStatement();
                forgotten.execute("BEGIN");
                forgotten.execute("INSERT INTO t VALUES (1)");
                cluster.addNode().start();
                cluster.awaitHealthy();
            }
        }
    }

    @SharedDbTest(nodes = 2)
    static class Step2Diverging {
        @Test
        void findsNoLeftoversAndMakesAnEngineDiffer(TestCluster cluster) throws Exception {
            clusters.add(cluster);
            assertThat(cluster.leader().send("GET", "/v1/nodes/node3", "").statusCode())
                    .isEqualTo(404);
            cluster.leader().execute("CREATE ROLE forgotten", "DROP ROLE forgotten");
            try (Connection engine = cluster.leader().connectEngine();
                    Statement statement = engine.createStatement()) {
                assertThat(Engines.column(statement, "SHOW DATABASES"))
                        .noneMatch(name -> name.matches("leftover|test_.*"));
                assertThat(MySqlContent.accounts(statement)).containsExactly("'root'@'%'");
                statement.execute("SET sql_log_bin = 0");
                statement.execute("CREATE DATABASE planted");
                statement.execute("CREATE TABLE planted.t (id INT PRIMARY KEY)");
            }
        }
    }

    @SharedDbTest(nodes = 2)
    static class Step3Fresh {
        @Test
        void getsANewClusterAndWaitsForAKilledEngine(TestCluster cluster) {
            clusters.add(cluster);
            TestNode follower = cluster.follower();
            follower.killEngine();
            cluster.awaitHealthy();
            assertThat(follower.enginePid()).isPositive();
        }
    }

    @SharedDbTest(settings = "READ_CONSISTENZY=strong")
    static class Misspelled {
        @Test
        void neverRuns() {}
    }
}
