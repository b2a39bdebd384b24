package io.shareddb.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleNameStartingWith;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Modules depend one way, and each library is named where it belongs alone. */
class DependencyDirectionTest {
    private static JavaClasses project;

    @BeforeAll
    static void read() {
        project = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .withImportOption(location -> !location.contains("/io/shareddb/testing/"))
                .importPackages("io.shareddb");
    }

    private static void holds(ArchRule rule) {
        rule.check(project);
    }

    @Test
    void modulesDependOneWay() {
        holds(layeredArchitecture()
                .consideringOnlyDependenciesInLayers()
                .layer("server")
                .definedBy("io.shareddb.server..")
                .layer("api")
                .definedBy("io.shareddb.api..")
                .layer("cluster")
                .definedBy("io.shareddb.cluster..")
                .layer("replication")
                .definedBy("io.shareddb.replication..")
                .layer("protocol")
                .definedBy("io.shareddb.protocol..")
                .whereLayer("server")
                .mayNotBeAccessedByAnyLayer()
                .whereLayer("api")
                .mayOnlyBeAccessedByLayers("server")
                .whereLayer("cluster")
                .mayOnlyBeAccessedByLayers("api", "server")
                .whereLayer("replication")
                .mayOnlyBeAccessedByLayers("cluster", "api", "server")
                .whereLayer("protocol")
                .mayOnlyBeAccessedByLayers("replication", "cluster", "api", "server"));
    }

    @Test
    void packagesFormNoCycles() {
        holds(slices().matching("io.shareddb.(**)").should().beFreeOfCycles());
    }

    @Test
    void protocolNeedsNettyAndSlf4jOnly() {
        holds(classes()
                .that()
                .resideInAPackage("io.shareddb.protocol..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "io.shareddb.protocol..", "java..", "javax..", "io.netty..", "org.slf4j..", "org.jspecify.."));
    }

    @Test
    void consensusIsOnePackagesBusiness() {
        onlyIn("io.shareddb.replication.log..", "io.microraft..");
    }

    @Test
    void adminServicesDoNotDependOnHttp() {
        holds(noClasses()
                .that()
                .resideInAPackage("io.shareddb.api.admin..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.undertow..",
                        "io.shareddb.api.http..",
                        "io.shareddb.api.v1..",
                        "io.shareddb.api.peer..",
                        "io.shareddb.api.compat.."));
    }

    @Test
    void httpServerIsTheApisBusiness() {
        onlyIn("io.shareddb.api..", "io.undertow..");
    }

    @Test
    void driverAndPoolAreTheServersBusiness() {
        onlyIn("io.shareddb.server..", "com.mysql..");
        onlyIn("io.shareddb.server..", "com.zaxxer..");
    }

    @Test
    void metricsAreReadInOnePlace() {
        onlyIn("io.shareddb.server.management..", "io.micrometer..");
        onlyIn("io.shareddb.server.management..", "io.prometheus..");
    }

    @Test
    void commandLineAndLoggingBackEndAreTheLaunchersBusiness() {
        onlyIn("io.shareddb.server.launcher..", "picocli..");
        onlyIn("io.shareddb.server.launcher..", "ch.qos.logback..");
    }

    @Test
    void onlyTheAssemblyNamesAnEngineFamily() {
        holds(noClasses()
                .that()
                .resideOutsideOfPackages(
                        "io.shareddb.protocol..", // the codec reads what each family writes
                        "io.shareddb.replication.engine.mariadb..",
                        "io.shareddb.replication.engine.managed..",
                        "io.shareddb.server")
                .should()
                .dependOnClassesThat(resideInAPackage("io.shareddb.replication.engine.mariadb..")
                        .or(simpleNameStartingWith("MariaDb"))));
    }

    @Test
    void onlyTheLauncherEndsTheProcessOrWritesToTheTerminal() {
        holds(noClasses()
                .that()
                .resideOutsideOfPackage("io.shareddb.server.launcher")
                .should()
                .callMethod(System.class, "exit", int.class)
                .orShould()
                .accessField(System.class, "out")
                .orShould()
                .accessField(System.class, "err"));
    }

    @Test
    void nothingRunsOnThePoolThatTheWholeJvmShares() {
        holds(noClasses()
                .should()
                .callMethod(CompletableFuture.class, "supplyAsync", Supplier.class)
                .orShould()
                .callMethod(CompletableFuture.class, "runAsync", Runnable.class)
                .orShould()
                .callMethod(ForkJoinPool.class, "commonPool"));
    }

    @Test
    void theLauncherSetsNoDeadlineByTheWallClock() {
        holds(noClasses()
                .that()
                .resideInAPackage("io.shareddb.server.launcher..")
                .should()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(Instant.class, "isAfter", Instant.class)
                .orShould()
                .callMethod(Instant.class, "isBefore", Instant.class));
    }

    private static void onlyIn(String ours, String library) {
        holds(noClasses()
                .that()
                .resideOutsideOfPackage(ours)
                .should()
                .dependOnClassesThat()
                .resideInAPackage(library));
    }
}
