package io.shareddb.log.transport;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/** Copies one direction of a connection, and reads only while the receiver keeps up. Event loop only. */
@SuppressWarnings("FutureReturnValueIgnored") // A failed operation closes both channels.
final class Pipe extends ChannelInboundHandlerAdapter {
    private final Channel pairedChannel;

    Pipe(Channel pairedChannel) {
        this.pairedChannel = pairedChannel;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        pairedChannel.writeAndFlush(bytes);
        context.channel().config().setAutoRead(pairedChannel.isWritable());
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        pairedChannel.config().setAutoRead(context.channel().isWritable());
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        pairedChannel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close();
    }
}
