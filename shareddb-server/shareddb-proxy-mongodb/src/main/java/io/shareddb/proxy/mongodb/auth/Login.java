package io.shareddb.proxy.mongodb.auth;

import io.shareddb.engine.mongodb.process.Commands;
import io.shareddb.engine.mongodb.wire.BsonCursor;
import io.shareddb.proxy.mongodb.command.Command;
import io.shareddb.proxy.mongodb.command.ProxyError;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.Predicate;
import org.bson.BsonDocument;
import org.bson.BsonString;

/** Follows the handshake and the login of one connection. The engine decides whether they succeed. Event loop only. */
public final class Login {
    private enum Phase {
        ANONYMOUS,
        STARTED,
        CHALLENGED,
        PROOF_SENT,
        LOGGED_IN
    }

    /** The effect of a reply on the login. */
    public enum Result {
        NONE,
        ACCEPTED,
        DENIED
    }

    private final Predicate<String> admitsUser;
    private InetSocketAddress address;
    private Phase phase = Phase.ANONYMOUS;
    private Optional<Conversation> conversation = Optional.empty();
    private Optional<BsonCursor> offeredClient = Optional.empty();
    private Optional<BsonDocument> client = Optional.empty();

    public Login(InetSocketAddress address, Predicate<String> admitsUser) {
        this.address = address;
        this.admitsUser = admitsUser;
    }

    /** Takes over the state of a connection to another node. The proof still has to be verified. */
    public void adopt(Identity identity) {
        address = identity.address();
        client = identity.client();
        conversation = identity.login();
        phase = conversation.isPresent() ? Phase.PROOF_SENT : Phase.ANONYMOUS;
    }

    /**
     * Observes a command that {@link Command#mayAuthenticate}. Returns an error if no engine may receive it. A new
     * login of the same user ends the current one.
     */
    public Optional<ProxyError> onRequest(Command command, BsonCursor body) {
        if (command.isHello()) {
            offeredClient = isLoggedIn() ? Optional.empty() : Identity.nested(body, "client");
            return Identity.nested(body, "speculativeAuthenticate")
                    .flatMap(step -> start(step, step.find("db").string()));
        }
        if (command.kind() == Command.Kind.LOGIN_START) {
            return start(body, command.database());
        }
        if (isLoggedIn()) {
            return Optional.empty(); // Older drivers end the conversation with an empty step.
        }
        Optional<Conversation> proven =
                conversation.filter(current -> phase == Phase.CHALLENGED).flatMap(current -> current.withProof(body));
        if (proven.isEmpty()) {
            return Optional.of(ProxyError.WRONG_PASSWORD);
        }
        conversation = proven;
        phase = Phase.PROOF_SENT;
        return Optional.empty();
    }

    private Optional<ProxyError> start(BsonCursor step, String database) {
        Optional<Conversation> started = Conversation.start(step, database);
        if (started.isEmpty()) {
            return Optional.of(ProxyError.loginRefused("a connection logs in with SCRAM-SHA-256 or SCRAM-SHA-1"));
        }
        if (isLoggedIn()
                && !(isLoggedInTo(database)
                        && conversation
                                .orElseThrow()
                                .user()
                                .equals(started.get().user()))) {
            return Optional.of(ProxyError.loginRefused("the connection is logged in as another user"));
        }
        if (!admitsUser.test(started.get().user())) {
            return Optional.of(ProxyError.loginRefused(
                    "Shared DB does not admit the user " + started.get().user()));
        }
        conversation = started;
        phase = Phase.STARTED;
        return Optional.empty();
    }

    /** Observes the reply to the last command that {@link #onRequest} has let pass. */
    public Result onReply(Command command, BsonCursor reply) {
        boolean ok = reply.find("ok").number(0) != 0;
        if (ok && command.isHello() && client.isEmpty()) {
            client = offeredClient.map(BsonCursor::decode);
        }
        offeredClient = Optional.empty();
        if (phase == Phase.STARTED) {
            BsonCursor step =
                    command.isHello() ? reply.find("speculativeAuthenticate").children() : reply;
            phase = ok && step.find("payload").exists() ? Phase.CHALLENGED : Phase.ANONYMOUS;
            conversation = conversation.map(current -> current.withChallenge(step));
        } else if (phase == Phase.PROOF_SENT) {
            // Only the server's signature proves a login. A request for help also succeeds, but runs nothing.
            phase = ok && Scram.payload(reply).startsWith("v=") ? Phase.LOGGED_IN : Phase.ANONYMOUS;
            if (isLoggedIn()) {
                return Result.ACCEPTED;
            }
        }
        return reply.find("code").number(0) == ProxyError.WRONG_PASSWORD.code() ? Result.DENIED : Result.NONE;
    }

    /** Ends the login if its user belongs to {@code database}, as the command {@code logout} does. */
    public void logOut(String database) {
        if (isLoggedInTo(database)) {
            phase = Phase.ANONYMOUS;
        }
    }

    private boolean isLoggedInTo(String database) {
        return isLoggedIn() && conversation.orElseThrow().database().equals(database);
    }

    public Identity identity() {
        return new Identity(
                address, client, phase == Phase.PROOF_SENT || isLoggedIn() ? conversation : Optional.empty());
    }

    public boolean isLoggedIn() {
        return phase == Phase.LOGGED_IN;
    }

    public boolean awaitsProof() {
        return phase == Phase.CHALLENGED;
    }

    /** Returns whether the client has logged in with the operators' own account. */
    public boolean isSystem() {
        return isLoggedIn() && conversation.orElseThrow().isSystem();
    }

    /** Returns the user of the last attempt, as {@code database.user} unless the database is {@code admin}. */
    public String user() {
        return conversation
                .map(last -> (last.database().equals("admin") ? "" : last.database() + ".") + last.user())
                .orElse("");
    }

    /** Returns the value by which the engine names the logged-in user as the owner of a logical session. */
    public byte[] userDigest() {
        Conversation accepted = conversation.orElseThrow();
        return Commands.userDigest(accepted.user(), accepted.database());
    }

    /** Returns the application name that the driver has reported, or an empty string. */
    public String program() {
        return client.isPresent()
                        && client.get().get("application") instanceof BsonDocument application
                        && application.get("name") instanceof BsonString name
                ? name.getValue()
                : "";
    }
}
