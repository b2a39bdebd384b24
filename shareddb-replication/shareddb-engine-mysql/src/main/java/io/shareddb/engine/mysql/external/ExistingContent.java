package io.shareddb.engine.mysql.external;

import io.shareddb.engine.EngineContent;
import io.shareddb.engine.mysql.admin.Content;
import io.shareddb.engine.mysql.catalog.Catalog;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.sql.Quoting;
import io.shareddb.engine.spi.ExistingData;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Checks the data of an engine that never belonged to a cluster. Stateless. */
final class ExistingContent {
    private ExistingContent() {}

    /**
     * Checks whether a node may claim the engine. Changes nothing.
     *
     * @param problems receives the reasons why the engine cannot be claimed
     * @return the empty databases to drop, such as those that container images create
     */
    static List<String> check(AdminSession session, ExistingData existing, List<EngineProblem> problems) {
        List<String> nonEmpty = Content.summary(session).databases().stream()
                .map(EngineContent.Database::name)
                .toList();
        if (existing == ExistingData.KEEP) {
            if (nonEmpty.isEmpty()) {
                problems.add(new EngineProblem("the cluster was formed to adopt its databases, but they are gone"));
            }
            problems.addAll(adoptionProblems(session));
            return List.of();
        }
        if (!nonEmpty.isEmpty() && existing == ExistingData.REFUSE) {
            problems.add(new EngineProblem("it holds databases that do not come from this cluster: "
                    + String.join(", ", nonEmpty) + " (give this node an empty engine; to import the databases, dump"
                    + " them and load the dump through the cluster)"));
        }
        List<String> empty = new ArrayList<>(Catalog.of(session).databases());
        empty.removeAll(nonEmpty);
        return Collections.unmodifiableList(empty);
    }

    /** Returns the reasons why a cluster cannot adopt the data of an otherwise usable engine. */
    static List<EngineProblem> adoptionProblems(AdminSession session) {
        List<EngineProblem> problems = new ArrayList<>();
        if (session.row("SELECT 1 FROM mysql.user WHERE user='" + EngineAccess.OPERATOR + "' LIMIT 1")
                .isPresent()) {
            problems.add(new EngineProblem("the account name " + EngineAccess.OPERATOR
                    + " is reserved (run SET sql_log_bin=0, then DROP USER for each of its hosts)"));
        }
        int replicas = session.rows("SELECT id FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%'")
                .size();
        if (replicas > 0) {
            problems.add(new EngineProblem(
                    replicas + " replication clients read its binlog, which adoption resets (stop them)"));
        }
        int prepared = session.rows("XA RECOVER").size();
        if (prepared > 0) {
            problems.add(new EngineProblem("it has " + prepared
                    + " prepared XA transactions (run XA RECOVER, then XA COMMIT or XA ROLLBACK for each)"));
        }
        return problems;
    }

    static void drop(AdminSession session, List<String> databases) {
        for (String database : databases) {
            session.execute("DROP DATABASE " + Quoting.identifier(database));
        }
    }
}
