/**
 * The server's responses: OK, error and EOF packets, result sets, and a collector that reads them into memory.
 */
@NullMarked
package io.shareddb.protocol.packet;

import org.jspecify.annotations.NullMarked;
