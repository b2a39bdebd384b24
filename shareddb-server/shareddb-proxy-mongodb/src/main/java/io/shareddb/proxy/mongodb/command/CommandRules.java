package io.shareddb.proxy.mongodb.command;

import io.shareddb.engine.mongodb.wire.BsonCursor;
import io.shareddb.engine.mongodb.wire.MalformedMessageException;
import io.shareddb.engine.mongodb.wire.Message;
import io.shareddb.engine.mongodb.wire.WriteTargets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.bson.Document;
import org.jspecify.annotations.Nullable;

/** Refuses commands that would take the replica set or its metadata away from the operators. Stateless. */
public final class CommandRules {
    private static final Set<String> ALLOWED_SET_COMMANDS =
            Set.of("replSetGetStatus", "replSetGetConfig", "replSetResizeOplog");
    private static final Set<String> DOCUMENT_WRITES =
            Set.of("insert", "update", "delete", "findAndModify", "findandmodify", "bulkWrite", "applyOps");
    private static final Pattern UNRESTORABLE_NAME =
            Pattern.compile("\\uFFFD|\\." + Pattern.quote(WriteTargets.STAGING_PREFIX)
                    + "|^(?!admin\\.)[^.]*\\.system\\.(?!(js|views|profile)$|buckets\\.)");
    private static final int MAX_DEFINITION_LEVELS = 150;
    private static final int DUPLICATE_KEY = 11_000;

    /** The internal command with which mongorestore restores users and roles. */
    private static final String RESTORE_USERS = "_mergeAuthzCollections";

    private CommandRules() {}

    /** Returns the error for a command that clients may not run. Throws {@link MalformedMessageException}. */
    public static Optional<ProxyError> check(Command command, Message request) {
        return Optional.ofNullable(reason(command, request)).map(reason -> ProxyError.refused(command.name(), reason));
    }

    /** Returns the error for {@code authenticationRestrictions} that no client could satisfy. */
    public static Optional<ProxyError> checkRestrictions(Command command, Message request, boolean seesClients) {
        BsonCursor restrictions = request.body().find("authenticationRestrictions");
        String reason = seesClients
                ? "no engine sees the address that a client has dialed; use clientSource instead of serverAddress"
                : "authenticationRestrictions need MongoDB 8.3 or newer; use ALLOWED_CLIENTS";
        return restrictions.anyChild(one ->
                        !seesClients || one.children().find("serverAddress").exists())
                ? Optional.of(ProxyError.refused(command.name(), reason))
                : Optional.empty();
    }

    /**
     * Returns the reply to a command that {@link #check} has refused. A full dump contains {@code config.settings}, and
     * an ordinary error would end {@code mongorestore --drop} after it has dropped other collections.
     */
    public static Message replyToRefused(Command command, ProxyError error) {
        if (!command.database().equals("config") || !command.collection().equals("settings")) {
            return error.replyTo(command.envelope());
        }
        Document reply = new Document("ok", 1.0).append("note", error.message());
        Document skipped =
                new Document("index", 0).append("code", DUPLICATE_KEY).append("errmsg", error.message());
        return switch (command.name()) {
            case "drop", "create", "createIndexes" -> command.envelope().reply(reply.toBsonDocument());
            case "insert" ->
                command.envelope()
                        .reply(reply.append("n", 0)
                                .append("writeErrors", List.of(skipped))
                                .toBsonDocument());
            default -> error.replyTo(command.envelope());
        };
    }

    private static @Nullable String reason(Command command, Message request) {
        String name = command.name();
        if (command.envelope().legacy() && !command.mayAuthenticate() && !name.equalsIgnoreCase("buildInfo")) {
            return "OP_QUERY is supported only for hello, the login and buildInfo; use a newer driver";
        }
        if (command.mayAuthenticate() && !command.envelope().expectsReply()) {
            return "a handshake needs a reply";
        }
        if ((name.startsWith("_") && !name.equals(RESTORE_USERS))
                || (command.isHello() && request.body().find("internalClient").exists())) {
            return "it is reserved for the members of the replica set";
        }
        if (command.kind() != Command.Kind.WRITE) {
            return null;
        }
        if (name.startsWith("replSet") && !ALLOWED_SET_COMMANDS.contains(name)) {
            return "the operators manage the replica set; use 'shareddb cluster'";
        }
        if (SettingsCommand.changesSettings(command, request)) {
            return SettingsCommand.findRefusal(command, request).orElse(null);
        }
        return switch (name) {
            case "shutdown", "dropConnections" -> "the operators manage the engines and their connections";
            case "setDefaultRWConcern" -> checkDefaultConcern(request.body().find("defaultWriteConcern"));
            case "authenticate" -> "a connection logs in with SCRAM";
            case "fsync", "fsyncUnlock" ->
                name.equals("fsyncUnlock") || isSet(request.body().find("lock"))
                        ? "a locked primary stops the cluster; use 'shareddb backup'"
                        : null;
            default ->
                WriteTargets.anyMatch(request, CommandRules::isReserved)
                        ? "the databases local and config are read-only, because they hold the cluster's state"
                        : checkRestorable(name, request);
        };
    }

    /** One user's object must not break all backups. A very deep definition also crashes the engine. */
    private static @Nullable String checkRestorable(String name, Message request) {
        if (!name.equals("drop") && WriteTargets.anyMatch(request, UNRESTORABLE_NAME.asPredicate())) {
            return "the collection's name is reserved, or is not valid UTF-8";
        }
        return DOCUMENT_WRITES.contains(name) || request.body().isDecodable(MAX_DEFINITION_LEVELS)
                ? null
                : "a definition needs valid UTF-8, no deprecated types, and at most " + MAX_DEFINITION_LEVELS
                        + " levels";
    }

    private static @Nullable String checkDefaultConcern(BsonCursor concern) {
        return concern.exists() && !concern.children().find("w").string().equals("majority")
                ? "failovers rely on the default write concern majority; set a weaker concern in the client"
                : null;
    }

    private static boolean isSet(BsonCursor flag) {
        return flag.exists() && flag.number(1) != 0;
    }

    private static boolean isReserved(String namespace) {
        String database = WriteTargets.databaseOf(namespace);
        return database.equals("local") || database.equals("config");
    }
}
