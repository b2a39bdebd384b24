package io.shareddb.proxy.mongodb;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslContext;
import java.util.List;

/**
 * Starts TLS if a connection begins with a TLS handshake record. Read as a message length, the record's first three
 * bytes exceed the limit before a login, so no valid plain connection matches. Event loop only.
 */
final class TlsDetector extends ByteToMessageDecoder {
    private static final int HANDSHAKE_RECORD = 0x1603;

    private final SslContext tls;

    TlsDetector(SslContext tls) {
        this.tls = tls;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (in.readableBytes() < 3) {
            return;
        }
        if (in.getShort(in.readerIndex()) == HANDSHAKE_RECORD && in.getByte(in.readerIndex() + 2) != 0) {
            context.pipeline().replace(this, "tls", tls.newHandler(context.alloc()));
        } else {
            context.pipeline().remove(this);
        }
    }
}
