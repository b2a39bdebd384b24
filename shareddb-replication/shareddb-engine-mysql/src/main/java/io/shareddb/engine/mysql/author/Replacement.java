package io.shareddb.engine.mysql.author;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.author.DdlHead.ObjectName;
import io.shareddb.engine.mysql.catalog.Catalog;
import io.shareddb.engine.mysql.catalog.TableName;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.client.EngineErrors;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.protocol.binlog.QueryEvent;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides what an applier receives for one statement with a {@link DdlContext}. An instance is used only once. */
final class Replacement {
    static final String REFUSAL = "Shared DB refuses an ambiguous statement";

    private static final Logger log = LoggerFactory.getLogger(Replacement.class);

    private final LoggedStatement statement;
    private final DdlHead head;
    private final DdlContext context;
    private final AdminSession session;
    private final StandIns standIns;

    Replacement(LoggedStatement statement, DdlContext context, AdminSession session, StandIns standIns) {
        this.statement = statement;
        this.head = statement.head();
        this.context = context;
        this.session = session;
        this.standIns = standIns;
    }

    /** Implements {@link AuthorCalls#replace}. */
    Optional<ByteBuf> prepare(Optional<EngineAccess> accountHolder) {
        if (accountHolder.isPresent() && head.changesPrivileges()) {
            return Optional.empty(); // The engine skips the statement, but not within a procedure.
        }
        Optional<Privileges> privileges = privileges(accountHolder);
        if (privileges.isEmpty()) {
            return refuse("its author is unknown");
        }
        if (privileges.get().isAdministrator() && context.settings().isEmpty()) {
            return Optional.empty();
        }
        return switch (head.form()) {
            case OTHER -> Optional.empty();
            case UNREADABLE -> refuse("its beginning is unreadable");
            case NAMED_OBJECTS -> {
                if (!mayChangeObjects(privileges.get())) {
                    yield refuse("its author has no privilege for the objects that it names");
                }
                yield rebuiltTable().filter(_ -> !context.settings().isEmpty()).flatMap(this::rebuild);
            }
            case DEFINITION -> {
                if (statement.truncated()) {
                    yield refuse("it is too long for a procedure");
                }
                if (statement.mayEndItsBlock()) {
                    yield refuse("it may contain a second statement");
                }
                if (statement.isLocalArrayIndex(head)) {
                    yield mayDefineTable(privileges.get())
                            ? Optional.empty()
                            : refuse("its author has no privilege for its table");
                }
                yield call(statement.body(), privileges.get());
            }
        };
    }

    /** Returns the logged privileges. If the log lacks them, they come from the accounts. */
    private Optional<Privileges> privileges(Optional<EngineAccess> accountHolder) {
        if (statement.mariaDb() && head.definesView() && EngineAccess.isNodeUser(context.user())) {
            return Optional.of(Privileges.TO_CREATE_VIEWS); // A restore recreates the view of another account.
        }
        return Privileges.ofLines(context.grants())
                .or(() -> accountHolder.isPresent()
                        ? presentPrivileges(accountHolder.get())
                        : authorsPrivileges(session).or(this::onFirstDatabase));
    }

    /** The cluster may have revoked privileges since the statement, but the leader has checked one on its database. */
    private Optional<Privileges> presentPrivileges(EngineAccess accountHolder) {
        try (AdminSession holder = AdminSession.open(accountHolder.administration())) {
            List<List<Grant>> parts = Stream.of(authorsPrivileges(holder), onFirstDatabase())
                    .flatMap(Optional::stream)
                    .map(Privileges::grants)
                    .toList();
            return parts.isEmpty() ? Optional.empty() : Optional.of(Privileges.union(parts));
        }
    }

    /** Without an author, a view gets the privileges of its definer. */
    private Optional<Privileges> authorsPrivileges(AdminSession accounts) {
        return Optional.of(context.user().isEmpty() && head.definesView() ? head.definer() : context.user())
                .filter(user -> !user.isEmpty())
                .flatMap(user -> Privileges.of(user, accounts));
    }

    /** Confines the statement to the database of its first object, if the leader has checked a privilege on it. */
    private Optional<Privileges> onFirstDatabase() {
        return head.objects().stream()
                .findFirst()
                .filter(_ -> !statement.mayBeUnchecked(head))
                .map(object -> object.databaseOr(statement.database()))
                .map(database -> Privileges.onDatabase(database, session));
    }

    private boolean mayChangeObjects(Privileges privileges) {
        Set<String> needed = switch (head.kind()) {
            case "TRIGGER", "EVENT" -> Set.of(head.kind());
            case "PROCEDURE", "FUNCTION", "PACKAGE" -> Set.of("CREATE ROUTINE", "ALTER ROUTINE");
            case "DATABASE" -> Set.of("ALTER");
            default -> Set.of("INSERT");
        };
        return hasAnyOnObjects(privileges, needed);
    }

    private boolean mayDefineTable(Privileges privileges) {
        return hasAnyOnObjects(privileges, Set.of("CREATE", "ALTER", "INDEX"));
    }

    private boolean hasAnyOnObjects(Privileges privileges, Set<String> needed) {
        return !head.objects().isEmpty()
                && head.objects().stream()
                        .allMatch(object -> privileges.hasAny(needed, object.databaseOr(statement.database())));
    }

    /** Returns the only table of an {@code OPTIMIZE TABLE} if the statement rebuilds it. */
    private Optional<TableName> rebuiltTable() {
        if (!head.is("OPTIMIZE", "TABLE")
                || head.objects().size() != 1
                || session.value("SELECT @@innodb_optimize_fulltext_only").equals("1")) {
            return Optional.empty();
        }
        ObjectName name = head.objects().getFirst();
        return Catalog.of(session)
                .table(name.databaseOr(statement.database()), name.name())
                .filter(TableName::isTransactional);
    }

    /** No procedure can contain {@code OPTIMIZE TABLE}, but InnoDB runs it as this statement. */
    private Optional<ByteBuf> rebuild(TableName table) {
        QueryEvent.markAsEngineText(statement.event());
        byte[] sql = ("ALTER TABLE " + table.quoted() + " FORCE").getBytes(StandardCharsets.UTF_8);
        Privileges privileges = Privileges.onDatabase(table.database(), session);
        return call(new String(sql, StandardCharsets.ISO_8859_1), privileges);
    }

    private Optional<ByteBuf> call(String body, Privileges privileges) {
        StandIn.Rights rights = new StandIn.Rights(privileges, head.definesView());
        try {
            return Optional.of(
                    statement.withText(standIns.prepareCall(session, statement, body, rights, context.settings())));
        } catch (EngineException e) {
            int error = EngineErrors.code(e);
            if (EngineErrors.TRANSIENT.contains(error) || EngineErrors.ENGINE_UNAVAILABLE.contains(error)) {
                standIns.cleanUp(session);
                throw e;
            }
            return refuse("the engine reports error " + error + " for a procedure that contains it");
        }
    }

    private Optional<ByteBuf> refuse(String reason) {
        log.warn("refusing a schema change: {}", reason);
        return Optional.of(statement.withText(REFUSAL));
    }
}
