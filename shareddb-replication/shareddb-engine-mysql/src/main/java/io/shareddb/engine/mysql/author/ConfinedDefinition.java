package io.shareddb.engine.mysql.author;

import io.netty.buffer.ByteBuf;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.protocol.binlog.EventHeader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A statement from the binlog of another server, which does not name its author. A procedure confines it to the
 * database of its first object, on which that server has checked a privilege. Immutable.
 */
public final class ConfinedDefinition {
    private final LoggedStatement statement;
    private final DdlHead head;

    private ConfinedDefinition(LoggedStatement statement, DdlHead head) {
        this.statement = statement;
        this.head = head;
    }

    /**
     * Examines a query event, which must stay unchanged while the result is in use.
     *
     * @param checksumBytes the length of the event's checksum
     * @return empty if the statement does only what the other server has checked
     * @throws EngineException if the statement cannot be confined
     */
    public static Optional<ConfinedDefinition> of(ByteBuf event, int checksumBytes, boolean mariaDb) {
        ByteBuf content = event.slice(event.readerIndex(), (int) EventHeader.length(event) - checksumBytes);
        LoggedStatement statement = new LoggedStatement(content, false, mariaDb);
        DdlHead head = statement.head();
        // Tables may move between databases. The import's comparison finds a table that was renamed by mistake.
        boolean renames = head.verb().equals("RENAME") && !LoggedStatement.isAmbiguous(statement.rawText());
        if (renames || !statement.needsAuthorsRights(head, "")) {
            return Optional.empty();
        }
        if (head.objects().stream()
                        .map(name -> name.databaseOr(statement.database()))
                        .distinct()
                        .count()
                != 1) {
            throw new EngineException("the source may have read the names in this statement differently");
        }
        if (head.form() == DdlHead.Form.DEFINITION && statement.mayEndItsBlock()) {
            throw new EngineException("the source may have read this text as one statement, although it has several");
        }
        return head.form() == DdlHead.Form.DEFINITION && !statement.isLocalArrayIndex(head)
                ? Optional.of(new ConfinedDefinition(statement, head))
                : Optional.empty();
    }

    /** Returns whether the statement resolves no name in its default database, which it may drop. */
    public boolean ignoresDefaultDatabase() {
        return head.is("CREATE", "DATABASE") || head.is("DROP", "DATABASE");
    }

    public boolean definesView() {
        return head.definesView();
    }

    /** Returns the text that follows the name of the procedure, with one character per byte. */
    public String procedure() {
        return statement.procedureOf(statement.body());
    }

    /** Returns the statements that give the procedure's definer its privileges. A view may read any table. */
    public List<String> grants(String account, BulkConnection connection) throws IOException {
        String database = head.objects().getFirst().databaseOr(statement.database());
        boolean patterns =
                "1".equals(connection.rows(Privileges.HAS_PATTERNS).getFirst().getFirst());
        List<String> grants = new ArrayList<>();
        Privileges.onDatabase(database, patterns).grants().forEach(grant -> grants.add(grant.toSql(account)));
        String global = head.definesView()
                ? "SELECT, EXECUTE, /*!80016 SYSTEM_USER, */ " + Privileges.toNameDefiners(connection)
                : "REFERENCES";
        grants.add("GRANT " + global + " ON *.* TO " + account);
        return grants;
    }
}
