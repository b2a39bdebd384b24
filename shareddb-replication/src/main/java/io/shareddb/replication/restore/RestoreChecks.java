package io.shareddb.replication.restore;

import io.shareddb.replication.dump.Account;
import io.shareddb.replication.dump.SchemaObject;
import io.shareddb.replication.dump.SchemaObject.Kind;
import io.shareddb.replication.engine.EngineException;
import io.shareddb.replication.engine.StatementPolicy;
import io.shareddb.replication.engine.sql.Quoting;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * What to know before a restore, in sentences.
 *
 * @param obstacles each of them prevents it
 */
public record RestoreChecks(List<String> obstacles, List<String> warnings) {
    /** @param created the objects in the form that the cluster gets */
    static RestoreChecks of(
            RestorePlan plan, List<SchemaObject> created, List<Account> accounts, StatementPolicy policy) {
        RestoreChecks checks = new RestoreChecks(new ArrayList<>(), new ArrayList<>());
        for (String name : plan.scope().only()) {
            if (plan.source().objects().stream().noneMatch(object -> RestoreScope.names(name, object))) {
                checks.obstacles.add("The source has no database or table " + name + " that can be restored.");
            }
        }
        created.forEach(object -> checks.checkDefinition(object, accounts, policy));
        plan.created().stream()
                .filter(SchemaObject::hasUnknownState)
                .forEach(event -> checks.warnings.add("The " + event.label() + " is restored disabled."));
        plan.source().objects().stream()
                .filter(view -> view.isInvalidView() && plan.scope().has(view))
                .forEach(view ->
                        checks.warnings.add("The " + view.label() + " is invalid in the source, and is not restored."));
        checks.checkForeignKeys(plan);
        return checks;
    }

    void require() {
        if (!obstacles.isEmpty()) {
            throw new EngineException(String.join(" ", obstacles));
        }
    }

    private void checkDefinition(SchemaObject object, List<Account> accounts, StatementPolicy policy) {
        Account.definerOf(object.sql())
                .filter(definer -> object.kind() != Kind.TABLE && !accounts.contains(definer))
                .ifPresent(definer -> obstacles.add(
                        "The " + object.label() + " needs the account " + definer.quoted() + ". Create it first."));
        policy.refuse(object.sql(), !object.settings().contains("NO_BACKSLASH_ESCAPES"))
                .ifPresent(refusal -> obstacles.add(
                        "The " + object.label() + " uses " + refusal.statement() + ": " + refusal.reason() + "."));
    }

    private void checkForeignKeys(RestorePlan plan) {
        Set<SchemaObject> inside = new LinkedHashSet<>(plan.affectedTables());
        List<SchemaObject> outside = plan.live().objects(Kind.TABLE).stream()
                .filter(table -> !inside.contains(table))
                .toList();
        for (SchemaObject table : inside) {
            boolean redefined = plan.source().find(table).filter(table::sameAs).isEmpty();
            for (SchemaObject other : outside) {
                if (redefined && refers(other, table)) {
                    obstacles.add("The definition of the " + table.label() + " changes, and the " + other.label()
                            + " refers to it. Restore both, or drop that foreign key.");
                } else if (refers(other, table) || refers(table, other)) {
                    warnings.add("A foreign key joins the " + table.label() + " and the " + other.label()
                            + ", which is not restored. Rows may lose their parents.");
                }
            }
        }
    }

    private static boolean refers(SchemaObject child, SchemaObject parent) {
        String name = child.database().equals(parent.database()) ? Quoting.name(parent.name()) : parent.quoted();
        return child.sql().contains(" REFERENCES " + name + " (");
    }
}
