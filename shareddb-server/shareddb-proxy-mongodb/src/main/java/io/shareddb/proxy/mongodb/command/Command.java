package io.shareddb.proxy.mongodb.command;

import io.shareddb.engine.mongodb.wire.BsonCursor;
import io.shareddb.engine.mongodb.wire.MalformedMessageException;
import io.shareddb.engine.mongodb.wire.Message;
import io.shareddb.proxy.core.SwitchoverHold;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;

/**
 * The properties of a request that determine its routing and its retries. Holds none of the request's bytes.
 *
 * @param collection the command's first value if that is a string; otherwise empty
 * @param logicalSession the ID in {@code lsid}; a logical session may use several connections
 * @param acknowledgements the write concern {@code w} if it is a number
 */
public record Command(
        Message.Envelope envelope,
        String name,
        String database,
        String collection,
        Kind kind,
        Scope scope,
        Optional<UUID> logicalSession,
        OptionalInt acknowledgements) {
    private static final Set<String> READS = Set.of("""
            find count distinct explain listCollections listDatabases listIndexes ping buildInfo buildinfo \
            collStats collstats dbStats dbstats dataSize datasize dbHash dbhash filemd5 validate serverStatus \
            hostInfo top currentOp lockInfo connPoolStats connectionStatus whatsmyuri getParameter getCmdLineOpts \
            getLog getDefaultRWConcern getClusterParameter listCommands usersInfo rolesInfo replSetGetStatus \
            replSetGetConfig startSession refreshSessions endSessions killCursors""".split(" "));

    private static final Set<String> NEED_NO_SPACE = Set.of("""
            drop dropDatabase dropIndexes deleteIndexes dropUser dropRole revokeRolesFromUser \
            replSetResizeOplog setParameter logRotate""".split(" "));

    private static final Set<String> CHANGE_DOCUMENTS =
            Set.of("insert", "update", "delete", "findAndModify", "findandmodify", "bulkWrite");

    /** The effect of a command. */
    public enum Kind {
        /** A driver's handshake or heartbeat: a {@code hello} without a session. */
        HANDSHAKE,
        /** An application's own {@code hello}. */
        HELLO,
        LOGIN_START,
        LOGIN_CONTINUE,
        READ,
        GET_MORE,
        /** Ends other operations, and changes no data. */
        KILL,
        COMMIT,
        ABORT,
        /** Any other command, including unknown ones. */
        WRITE
    }

    /** The meaning of a command's {@code txnNumber}. */
    public enum Scope {
        NONE,
        RETRYABLE_WRITE,
        NEW_TRANSACTION,
        OPEN_TRANSACTION
    }

    /** Classifies a request in one pass over its top-level fields. Throws {@link MalformedMessageException}. */
    public static Command of(Message request) {
        BsonCursor field = request.body();
        field.next();
        String name = field.name();
        String collection = field.string();
        String database = null;
        boolean numbered = false;
        boolean transactional = false;
        boolean starts = false;
        int acknowledgements = -1;
        Optional<UUID> logicalSession = Optional.empty();
        while (field.next()) {
            numbered |= field.is("txnNumber");
            transactional |= field.is("autocommit");
            starts |= field.is("startTransaction");
            if (field.is("writeConcern")) {
                acknowledgements = (int) field.children().find("w").number(-1);
            } else if (field.is("lsid")) {
                logicalSession = uuid(field.children().find("id").binary());
            } else if (field.is("$db")) {
                if (database != null) {
                    throw new MalformedMessageException("duplicate field $db");
                }
                database = field.string();
            }
        }
        if (request.envelope().legacy()) {
            database = request.legacyDatabase();
        }
        Scope inside = starts ? Scope.NEW_TRANSACTION : Scope.OPEN_TRANSACTION;
        Scope outside = numbered ? Scope.RETRYABLE_WRITE : Scope.NONE;
        return new Command(
                request.envelope(),
                name,
                database == null ? "" : database,
                collection,
                kindOf(name, field),
                transactional ? inside : outside,
                logicalSession,
                acknowledgements < 0 ? OptionalInt.empty() : OptionalInt.of(acknowledgements));
    }

    private static Optional<UUID> uuid(byte[] bytes) {
        ByteBuffer halves = ByteBuffer.wrap(bytes);
        return bytes.length == 2 * Long.BYTES
                ? Optional.of(new UUID(halves.getLong(), halves.getLong()))
                : Optional.empty();
    }

    private static Kind kindOf(String name, BsonCursor body) {
        return switch (name) {
            case "hello", "isMaster", "ismaster" -> body.find("lsid").exists() ? Kind.HELLO : Kind.HANDSHAKE;
            case "saslStart" -> Kind.LOGIN_START;
            case "saslContinue" -> Kind.LOGIN_CONTINUE;
            case "getMore" -> Kind.GET_MORE;
            case "killOp", "killSessions", "killAllSessions", "killAllSessionsByPattern" -> Kind.KILL;
            case "commitTransaction" -> Kind.COMMIT;
            case "abortTransaction" -> Kind.ABORT;
            case "aggregate" -> body.find("pipeline").anyChild(Command::isOutputStage) ? Kind.WRITE : Kind.READ;
            case "mapReduce", "mapreduce" ->
                body.find("out").children().find("inline").exists() ? Kind.READ : Kind.WRITE;
            default -> READS.contains(name) ? Kind.READ : Kind.WRITE;
        };
    }

    private static boolean isOutputStage(BsonCursor stage) {
        return stage.anyChild(operator -> operator.is("$out") || operator.is("$merge"));
    }

    public boolean isHello() {
        return kind == Kind.HANDSHAKE || kind == Kind.HELLO;
    }

    /** Returns whether the command can carry a step of a login. */
    public boolean mayAuthenticate() {
        return isHello() || kind == Kind.LOGIN_START || kind == Kind.LOGIN_CONTINUE;
    }

    public boolean writes() {
        return kind == Kind.WRITE || kind == Kind.COMMIT;
    }

    /** Returns whether a nearly full disk forbids the command. */
    public boolean needsSpace() {
        return kind == Kind.WRITE && !NEED_NO_SPACE.contains(name);
    }

    public boolean isInTransaction() {
        return scope == Scope.NEW_TRANSACTION || scope == Scope.OPEN_TRANSACTION;
    }

    public boolean endsTransaction() {
        return kind == Kind.COMMIT || kind == Kind.ABORT;
    }

    /** Classifies the command for a switchover. */
    public SwitchoverHold.Kind holdKind() {
        return switch (scope) {
            case OPEN_TRANSACTION -> SwitchoverHold.Kind.CONTINUATION;
            case NEW_TRANSACTION -> SwitchoverHold.Kind.OPENING;
            case NONE, RETRYABLE_WRITE ->
                kind == Kind.WRITE && !CHANGE_DOCUMENTS.contains(name)
                        ? SwitchoverHold.Kind.LENGTHY
                        : SwitchoverHold.Kind.BRIEF;
        };
    }

    /** Returns whether the proxy may send the command again although an engine may have executed it. */
    public boolean isRepeatable() {
        return switch (kind) {
            case HANDSHAKE, HELLO, LOGIN_START, LOGIN_CONTINUE, ABORT -> true;
            case READ -> !isInTransaction();
            case WRITE -> scope == Scope.RETRYABLE_WRITE;
            // A repeated commit is safe only with a majority. Drivers raise the write concern when they retry.
            case COMMIT -> acknowledgements.isEmpty();
            // A second getMore would skip a batch, and operation IDs differ between engines.
            case GET_MORE, KILL -> false;
        };
    }

    /** Returns the command's name and collection, which contain none of the client's data. */
    public String digest() {
        return collection.isEmpty() ? name : name + " " + collection;
    }
}
