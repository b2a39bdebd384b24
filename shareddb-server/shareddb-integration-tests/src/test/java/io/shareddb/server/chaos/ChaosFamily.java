package io.shareddb.server.chaos;

import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.node.layout.NodeLayout;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/** The parts of a chaos run that depend on the engine family. Implementations are stateless. */
interface ChaosFamily {
    /** Returns the value of {@code ENGINE_FAMILY}. */
    String name();

    Dialect dialect();

    /** Returns the workloads that run in addition to the common ones. */
    List<Workload> workloads(History history, TestCluster cluster, String database);

    /** Returns the {@linkplain FaultKind#dependsOnFamily family-dependent} faults that apply to this family. */
    Map<FaultKind, Injection> faults();

    /** Damages the files of a stopped engine, so that it cannot start. */
    void damageEngine(NodeLayout layout) throws IOException;

    /** Checks the storage structures of all engines of a healthy cluster, and describes each defect. */
    List<String> findCorruption(TestCluster cluster) throws IOException, SQLException, InterruptedException;

    /** Returns all kinds of fault that apply to this family. */
    default List<FaultKind> kinds() {
        return Stream.of(FaultKind.values())
                .filter(kind -> !kind.dependsOnFamily() || faults().containsKey(kind))
                .toList();
    }

    /** Injects one kind of fault. */
    interface Injection {
        Healing inject(Target target, Random random) throws IOException, SQLException, InterruptedException;
    }

    /** The node that suffers a fault, and the database of the current round. */
    record Target(TestCluster cluster, TestNode node, String database) {}

    /**
     * The SQL and driver options in which the common workloads differ between families.
     *
     * @param driverOptions alternative options, which make clients use different parts of the protocol
     * @param limitLockWaits a statement that limits a session's waits for locks to five seconds
     * @param generatedKey the type of an integer column whose values the engine generates
     * @param appendOnConflict a clause that makes an insert into {@code lists} append to an existing row
     * @param currentSchema an expression for the schema of unqualified table names
     */
    record Dialect(
            List<String> driverOptions,
            String limitLockWaits,
            String generatedKey,
            String appendOnConflict,
            String currentSchema) {}
}
