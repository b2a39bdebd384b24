/** A Netty codec for the client protocol and the binlog of MySQL and MariaDB. */
@SuppressWarnings("module") // The proxy's module is compiled later.
module io.shareddb.protocol {
    requires transitive io.netty.buffer;
    requires transitive io.netty.codec;
    requires transitive io.netty.common;
    requires transitive io.netty.handler;
    requires transitive io.netty.transport;
    requires io.netty.transport.unix.common;
    requires org.slf4j;
    requires static org.jetbrains.annotations;
    requires static org.jspecify;

    exports io.shareddb.protocol.auth;
    exports io.shareddb.protocol.binlog;
    exports io.shareddb.protocol.binlog.row;
    exports io.shareddb.protocol.capability;
    exports io.shareddb.protocol.command;
    exports io.shareddb.protocol.handshake;
    exports io.shareddb.protocol.packet;
    exports io.shareddb.protocol.wire;
    exports io.shareddb.protocol.relay to
            io.shareddb.proxy.mysql;
}
