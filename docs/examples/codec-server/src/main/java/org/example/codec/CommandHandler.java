package org.example.codec;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.shareddb.protocol.capability.Collation;
import io.shareddb.protocol.capability.ServerStatus;
import io.shareddb.protocol.command.ComQuery;
import io.shareddb.protocol.command.Command;
import io.shareddb.protocol.handshake.LoginAttempt;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.packet.TextResult;
import io.shareddb.protocol.wire.Payload;
import io.shareddb.protocol.wire.SequenceCounter;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Answers the commands of one client that has logged in. Each payload is one command. */
final class CommandHandler extends SimpleChannelInboundHandler<ByteBuf> {
    private static final Pattern SELECT = Pattern.compile("(?i)select property\\('([^']+)'\\)");

    private final LoginAttempt client;
    private final SequenceCounter sequence;

    CommandHandler(LoginAttempt client, SequenceCounter sequence) {
        this.client = client;
        this.sequence = sequence;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf payload) {
        Command command = Command.read(
                payload, client.capabilities(), Collation.charset(client.login().collation()));
        if (command instanceof Command.ComQuit) {
            context.close();
            return;
        }
        answer(command).forEach(context::write);
        context.flush();
        sequence.reset(); // The next command starts from 0.
    }

    private List<? extends Payload> answer(Command command) {
        String sql = command instanceof ComQuery query ? query.sql().text() : "";
        Matcher select = SELECT.matcher(sql);
        if (select.matches()) {
            return TextResult.of("value", System.getProperty(select.group(1), ""))
                    .payloads(client.capabilities(), ServerStatus.AUTOCOMMIT);
        }
        // Drivers set session variables after the login.
        return command instanceof Command.ComPing || sql.regionMatches(true, 0, "SET ", 0, 4)
                ? List.of(OkPacket.of(ServerStatus.AUTOCOMMIT).forCapabilities(client.capabilities()))
                : List.of(new ErrPacket(1064, "42000", "This server understands only SELECT property('name')"));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close(); // The protocol cannot recover from a malformed packet.
    }
}
