package io.shareddb.protocol.handshake;

import static io.shareddb.protocol.capability.Capability.CONNECT_ATTRS;
import static io.shareddb.protocol.capability.Capability.CONNECT_WITH_DB;
import static io.shareddb.protocol.capability.Capability.PLUGIN_AUTH;
import static io.shareddb.protocol.capability.Capability.PLUGIN_AUTH_LENENC_CLIENT_DATA;
import static io.shareddb.protocol.capability.Capability.SECURE_CONNECTION;
import static io.shareddb.protocol.capability.Capability.ZSTD_COMPRESSION_ALGORITHM;

import io.netty.buffer.ByteBuf;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.Collation;
import io.shareddb.protocol.wire.Bytes;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.Payload;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The {@code HandshakeResponse41} packet, which identifies the client. The capabilities determine which fields are
 * present.
 *
 * <pre>
 * 32 bytes as in {@link SslRequest}, SSL only within TLS | terminated string: user
 * PLUGIN_AUTH_LENENC_CLIENT_DATA: length-encoded string; else SECURE_CONNECTION: int&lt;1&gt; length, bytes;
 *     else terminated string: authentication data
 * CONNECT_WITH_DB: terminated string: database
 * PLUGIN_AUTH: terminated string: authentication method
 * CONNECT_ATTRS: length-encoded int: total bytes, then length-encoded name and value, repeated
 * ZSTD_COMPRESSION_ALGORITHM: int&lt;1&gt; level
 * </pre>
 *
 * <p>Trailing fields that a client announces but omits are treated as empty, as MySQL and MariaDB do.
 *
 * @param maxPacketBytes the maximum payload size that the client accepts, 32 bits
 * @param collation the lower 8 bits of the client's collation
 * @param authResponse the authentication method's response to the nonce of the greeting
 * @param database the initial database; {@code null} without CONNECT_WITH_DB
 * @param authMethod the method that produced {@code authResponse}; {@code null} without PLUGIN_AUTH
 * @param attributes the attributes that describe the client program, in wire order
 * @param zstdLevel the compression level, 1 to 22; 0 without ZSTD_COMPRESSION_ALGORITHM
 * @see "MySQL source documentation: Protocol::HandshakeResponse"
 */
public record LoginPacket(
        Capabilities capabilities,
        long maxPacketBytes,
        int collation,
        String user,
        Bytes authResponse,
        @Nullable String database,
        @Nullable String authMethod,
        Map<String, String> attributes,
        int zstdLevel)
        implements Payload {
    /** Decodes {@code payload}. The caller retains ownership of the buffer. */
    public static LoginPacket read(ByteBuf payload) {
        SslRequest header = SslRequest.read(payload); // Both packets start with the same 32 bytes.
        Capabilities capabilities = header.capabilities();
        Charset charset = charset(header.collation());
        String user = Fields.readTerminatedString(payload, charset);
        Bytes response = readAuthResponse(payload, capabilities);
        @Nullable String database = null;
        if (capabilities.has(CONNECT_WITH_DB) && payload.isReadable()) {
            database = Fields.readTerminatedString(payload, charset);
        }
        @Nullable String method = null;
        if (capabilities.has(PLUGIN_AUTH) && payload.isReadable()) {
            method = Fields.readTerminatedString(payload);
        }
        Map<String, String> attributes = Map.of();
        if (capabilities.has(CONNECT_ATTRS) && payload.isReadable()) {
            attributes = ConnectAttributes.read(payload);
        }
        int zstdLevel = 0;
        if (capabilities.has(ZSTD_COMPRESSION_ALGORITHM) && payload.isReadable()) {
            zstdLevel = Fields.readInt1(payload);
        }
        return new LoginPacket(
                capabilities,
                header.maxPacketBytes(),
                header.collation(),
                user,
                response,
                database,
                method,
                attributes,
                zstdLevel);
    }

    /**
     * Returns the character set of the user name and the database name. With the {@code binary} collation, names are in
     * UTF-8, as servers store them.
     */
    private static Charset charset(int collation) {
        return collation == Collation.BINARY ? StandardCharsets.UTF_8 : Collation.charset(collation);
    }

    private static Bytes readAuthResponse(ByteBuf payload, Capabilities capabilities) {
        if (capabilities.has(PLUGIN_AUTH_LENENC_CLIENT_DATA)) {
            return Fields.readLengthEncodedBytes(payload);
        }
        if (capabilities.has(SECURE_CONNECTION)) {
            return Fields.readBytes(payload, Fields.readInt1(payload));
        }
        return Bytes.of(Fields.readTerminatedSlice(payload));
    }

    @Override
    public void write(ByteBuf out) {
        new SslRequest(capabilities, maxPacketBytes, collation).write(out);
        Fields.writeTerminatedString(out, user, charset(collation));
        if (capabilities.has(PLUGIN_AUTH_LENENC_CLIENT_DATA)) {
            Fields.writeLengthEncodedBytes(out, authResponse);
        } else if (capabilities.has(SECURE_CONNECTION)) {
            out.writeByte(authResponse.length());
            authResponse.write(out);
        } else {
            authResponse.write(out);
            out.writeByte(0);
        }
        if (capabilities.has(CONNECT_WITH_DB)) {
            Fields.writeTerminatedString(out, database == null ? "" : database, charset(collation));
        }
        if (capabilities.has(PLUGIN_AUTH)) {
            Fields.writeTerminatedString(out, authMethod == null ? "" : authMethod);
        }
        if (capabilities.has(CONNECT_ATTRS)) {
            ConnectAttributes.write(attributes, out);
        }
        if (capabilities.has(ZSTD_COMPRESSION_ALGORITHM)) {
            out.writeByte(zstdLevel);
        }
    }
}
