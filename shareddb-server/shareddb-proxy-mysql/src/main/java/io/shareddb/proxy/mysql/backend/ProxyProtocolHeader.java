package io.shareddb.proxy.mysql.backend;

import io.shareddb.protocol.wire.Bytes;
import java.net.InetAddress;

/**
 * Builds the header of the PROXY protocol, version 2, which passes the client's address to an engine. Stateless.
 *
 * <pre>
 * 0d 0a 0d 0a 00 0d 0a 51 55 49 54 0a | 21: version 2, proxied | family | int&lt;2&gt; length, big endian
 * 11, TCP over IPv4: source[4] destination[4] source port[2] destination port[2]
 * 21, TCP over IPv6: source[16] destination[16] ports
 * 31, Unix socket:   paths[216]
 * </pre>
 *
 * @see <a href="https://www.haproxy.org/download/2.9/doc/proxy-protocol.txt">specification</a>
 */
final class ProxyProtocolHeader {
    private static final Bytes SIGNATURE = Bytes.hex("0d0a0d0a000d0a515549540a");
    private static final Bytes ZERO_PORTS = Bytes.of(new byte[4]);

    private ProxyProtocolHeader() {}

    /** Returns the header for a client at {@code address}. The ports are zero. */
    static Bytes of(InetAddress address) {
        Bytes source = Bytes.of(address.getAddress());
        Bytes destination = Bytes.of(new byte[source.length()]);
        return header(
                source.length() == 4 ? 0x11 : 0x21, source.concat(destination).concat(ZERO_PORTS));
    }

    /** Returns the header for a client on the engine's own machine, as if it used the Unix socket. */
    static Bytes local() {
        return header(0x31, Bytes.of(new byte[216]));
    }

    private static Bytes header(int family, Bytes addresses) {
        byte[] start = {0x21, (byte) family, (byte) (addresses.length() >> 8), (byte) addresses.length()};
        return SIGNATURE.concat(Bytes.of(start)).concat(addresses);
    }
}
