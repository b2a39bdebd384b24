/**
 * The connection phase, up to the first command: greeting, TLS request, login and authentication exchange.
 *
 * <pre>
 * server: Greeting ; client: [ SslRequest, TLS ] LoginPacket ;
 *     ( server: AuthSwitchRequest ; client: response )?
 *     ( server: AuthMoreData ; client: response )* ; server: OkPacket or ErrPacket
 * </pre>
 *
 * <p>Start at {@link io.shareddb.protocol.handshake.ClientLogin} or {@link io.shareddb.protocol.handshake.ServerLogin}.
 */
@NullMarked
package io.shareddb.protocol.handshake;

import org.jspecify.annotations.NullMarked;
