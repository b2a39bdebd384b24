package io.shareddb.proxy.mongodb.command;

import io.shareddb.engine.mongodb.wire.MalformedMessageException;
import io.shareddb.engine.mongodb.wire.Message;
import java.util.ArrayList;
import java.util.List;
import org.bson.Document;

/** An error that the proxy reports itself, with one of MongoDB's codes. */
public record ProxyError(int code, String codeName, String message, List<String> labels) {
    public static final ProxyError WRONG_PASSWORD = loginRefused("Authentication failed.");

    /** Drivers report this code without resuming the stream, as they do if the oplog has lost a stream's position. */
    static final ProxyError STREAM_REACHED_RESTORE = new ProxyError(
            286,
            "ChangeStreamHistoryLost",
            "a restore has replaced or dropped a collection that this change stream watches; read the data again, and"
                    + " open a new stream without a resume token",
            List.of("NonResumableChangeStreamError"));

    /** Drivers retry after this code. Unlike after a "not primary" code, they keep the server and its connections. */
    static final int HOST_UNREACHABLE = 6;

    static final String NOT_EXECUTED = "NoWritesPerformed";
    private static final String TRANSIENT = "TransientTransactionError";

    /** Returns a permanent refusal. Drivers would replace the message of the more obvious code IllegalOperation. */
    public static ProxyError refused(String subject, String reason) {
        return new ProxyError(115, "CommandNotSupported", refusal(subject, reason), List.of(NOT_EXECUTED));
    }

    /** Returns a temporary refusal. Drivers retry after it, and keep their connections. */
    public static ProxyError refusedForNow(Command command, String reason) {
        return new ProxyError(262, "ExceededTimeLimit", refusal(command.name(), reason), retryLabels(command, false));
    }

    private static String refusal(String subject, String reason) {
        return "Shared DB refuses " + subject + ": " + reason;
    }

    /** Returns the error for the commit of a transaction that lacks a statement. An engine reports the same. */
    public static ProxyError incompleteTransaction(Command commit) {
        String message = refusal(commit.name(), "a statement of the transaction was refused");
        return new ProxyError(251, "NoSuchTransaction", message, List.of(TRANSIENT));
    }

    public static ProxyError loginRefused(String message) {
        return new ProxyError(18, "AuthenticationFailed", message, List.of());
    }

    public static ProxyError malformed(MalformedMessageException cause) {
        return new ProxyError(17, "ProtocolError", "malformed message: " + cause.getMessage(), List.of());
    }

    /** Returns the error for a command that no engine has received. */
    public static ProxyError notExecuted(Command command, String reason) {
        return unreachable(reason + "; the command was not executed", retryLabels(command, false));
    }

    /** Returns the error for a command that an engine may have executed. */
    public static ProxyError unknownOutcome(Command command) {
        String message = "the primary was lost during " + command.name() + "; the outcome is unknown";
        return unreachable(message, retryLabels(command, true));
    }

    /** Returns the error for a change of settings that the leader may have stored. */
    public static ProxyError unfinishedChange(String reason) {
        return new ProxyError(262, "ExceededTimeLimit", reason + "; repeat the command", List.of());
    }

    /**
     * Returns the error for a connection whose login the new primary does not accept. This code makes a driver replace
     * all its connections before it retries, which matters because the others have the same outdated login.
     */
    public static ProxyError loginOutdated(Command command, boolean possiblyExecuted) {
        String message = "the primary has changed, and the user has changed since this connection's login; "
                + (possiblyExecuted ? "the outcome is unknown" : "the command was not executed");
        return new ProxyError(91, "ShutdownInProgress", message, retryLabels(command, possiblyExecuted));
    }

    private static ProxyError unreachable(String message, List<String> labels) {
        return new ProxyError(HOST_UNREACHABLE, "HostUnreachable", message, labels);
    }

    private static List<String> retryLabels(Command command, boolean possiblyExecuted) {
        List<String> labels = new ArrayList<>(possiblyExecuted ? List.of() : List.of(NOT_EXECUTED));
        if (command.endsTransaction() || command.scope() == Command.Scope.RETRYABLE_WRITE) {
            labels.add("RetryableWriteError");
        } else if (command.isInTransaction()) {
            labels.add(TRANSIENT);
        } else if (command.kind() == Command.Kind.GET_MORE) {
            labels.add("ResumableChangeStreamError");
        }
        return List.copyOf(labels);
    }

    public Message replyTo(Message.Envelope request) {
        return request.reply(new Document("ok", 0.0)
                .append("errmsg", message)
                .append("code", code)
                .append("codeName", codeName)
                .append("errorLabels", labels)
                .toBsonDocument());
    }
}
