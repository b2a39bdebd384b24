package io.shareddb.proxy.mongodb.command;

import io.shareddb.engine.mongodb.wire.MalformedMessageException;
import io.shareddb.engine.mongodb.wire.Message;
import java.util.ArrayList;
import java.util.List;
import org.bson.Document;

/** An error that the proxy reports itself, with one of MongoDB's codes. */
public record ProxyError(int code, String codeName, String message, List<String> labels) {
    public static final ProxyError WRONG_PASSWORD = loginRefused("Authentication failed.");

    /** Drivers retry after this code. Unlike after a "not primary" code, they keep the server and its connections. */
    static final int HOST_UNREACHABLE = 6;

    static final String NOT_EXECUTED = "NoWritesPerformed";

    public static ProxyError refused(String subject, String reason) {
        return new ProxyError(
                20, "IllegalOperation", "Shared DB refuses " + subject + ": " + reason, List.of(NOT_EXECUTED));
    }

    public static ProxyError loginRefused(String message) {
        return new ProxyError(18, "AuthenticationFailed", message, List.of());
    }

    public static ProxyError malformed(MalformedMessageException cause) {
        return new ProxyError(17, "ProtocolError", "malformed message: " + cause.getMessage(), List.of());
    }

    /** Returns the error for a command that no engine has received. */
    public static ProxyError notExecuted(Command command, String reason) {
        return unreachable(command, reason + "; the command was not executed", List.of(NOT_EXECUTED));
    }

    /** Returns the error for a command that an engine may have executed. */
    public static ProxyError unknownOutcome(Command command) {
        return unreachable(
                command, "the primary was lost during " + command.name() + "; the outcome is unknown", List.of());
    }

    private static ProxyError unreachable(Command command, String message, List<String> outcomeLabels) {
        List<String> labels = new ArrayList<>(outcomeLabels);
        if (command.endsTransaction() || command.scope() == Command.Scope.RETRYABLE_WRITE) {
            labels.add("RetryableWriteError");
        } else if (command.isInTransaction()) {
            labels.add("TransientTransactionError");
        } else if (command.kind() == Command.Kind.GET_MORE) {
            labels.add("ResumableChangeStreamError");
        }
        return new ProxyError(HOST_UNREACHABLE, "HostUnreachable", message, List.copyOf(labels));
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
