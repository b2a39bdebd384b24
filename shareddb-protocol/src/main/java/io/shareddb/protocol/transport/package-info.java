/** Event loops and sockets. The codec itself runs on any Netty channel and does not require this package. */
@NullMarked
package io.shareddb.protocol.transport;

import org.jspecify.annotations.NullMarked;
