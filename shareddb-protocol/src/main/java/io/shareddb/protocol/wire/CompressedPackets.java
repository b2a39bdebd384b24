package io.shareddb.protocol.wire;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;

/**
 * The compression layer between packets and the socket, which COMPRESS or ZSTD_COMPRESSION_ALGORITHM enables after the
 * login.
 *
 * <pre>
 * int&lt;3&gt; length of the body | int&lt;1&gt; sequence number
 * int&lt;3&gt; uncompressed length, 0 if the body is not compressed | body
 * </pre>
 *
 * <p>The bodies form the stream of ordinary packets, split at arbitrary positions. This layer has its own sequence
 * numbers, which count both directions and restart at 0 with each command.
 *
 * @see
 *     <a href=
 * "https://dev.mysql.com/doc/dev/mysql-server/latest/page_protocol_basic_compression_packet.html">manual</a>
 */
public final class CompressedPackets {
    /** The length of the header. */
    public static final int HEADER_BYTES = 7;

    /** Shorter bodies are sent uncompressed, as in MySQL and MariaDB. */
    public static final int MIN_BYTES = 50;

    /** The maximum length of a body, both before and after compression. */
    public static final int MAX_BODY_BYTES = 0xffffff;

    private CompressedPackets() {}

    /**
     * Inserts the compression handlers into {@code pipeline}, between the socket and the handler of {@code above}. Call
     * this after the OK packet of the login has been written or read.
     *
     * @return the sequence counter of this layer. A client resets it before each command, along with the packet
     *     counter.
     */
    public static SequenceCounter addTo(
            ChannelPipeline pipeline, ChannelHandlerContext above, Compression compression) {
        SequenceCounter sequence = new SequenceCounter();
        pipeline.addBefore(above.name(), null, new CompressedPacketDecoder(sequence, compression));
        pipeline.addBefore(above.name(), null, new CompressedPacketEncoder(sequence, compression));
        return sequence;
    }
}
