/**
 * How the nodes of one log reach each other: authenticated, ordered, lossy. Start at
 * {@link io.shareddb.log.transport.LogTransport}.
 */
@NullMarked
package io.shareddb.log.transport;

import org.jspecify.annotations.NullMarked;
