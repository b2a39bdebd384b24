package io.shareddb.server.fuzz;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.shareddb.engine.mongodb.wire.MalformedMessageException;
import io.shareddb.engine.mongodb.wire.Message;
import io.shareddb.proxy.mongodb.auth.Login;
import io.shareddb.proxy.mongodb.command.Command;
import io.shareddb.proxy.mongodb.command.CommandRules;
import io.shareddb.proxy.mongodb.command.ProxyError;
import io.shareddb.proxy.mongodb.command.ReplyStatus;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.bson.Document;

/** Passes messages through everything that the MongoDB proxy does before an engine has seen them. */
final class MongoInputs {
    private static final Message CHALLENGE =
            Message.request(new Document("payload", new byte[1]).append("ok", 1).toBsonDocument());

    private MongoInputs() {}

    static void parseRequests(ByteBuf in) {
        Login login = new Login(new InetSocketAddress(0), user -> true);
        try {
            while (in.readableBytes() >= Message.HEADER_BYTES) {
                int length = Message.checkLength(in.getIntLE(in.readerIndex()), in.readableBytes());
                inspect(Message.readRequest(ByteBufUtil.getBytes(in.readSlice(length))), login);
            }
        } catch (MalformedMessageException refused) {
            ProxyError.malformed(refused).replyTo(new Message.Envelope(1, false, true));
        }
    }

    private static void inspect(Message request, Login login) {
        Command command = Command.of(request);
        Optional<ProxyError> refusal = CommandRules.check(command, request);
        if (refusal.isEmpty() && command.mayAuthenticate()) {
            refusal = login.onRequest(command, request.body());
        }
        if (refusal.isEmpty() && command.kind() == Command.Kind.LOGIN_START) {
            login.onReply(command, CHALLENGE.body());
        }
        refusal.ifPresent(error -> error.replyTo(command.envelope()));
        ReplyStatus.of(request);
    }
}
