package io.shareddb.protocol.handshake;

import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.packet.OkPacket;

/**
 * The session parameters that a client and a server negotiated.
 *
 * @param greeting the server's greeting, with its version, the connection id and all offered capabilities
 * @param capabilities the negotiated capabilities
 * @param ok the server's response to the login, with the status and session changes
 * @param encrypted whether the connection uses TLS
 */
public record ClientSession(Greeting greeting, Capabilities capabilities, OkPacket ok, boolean encrypted) {}
