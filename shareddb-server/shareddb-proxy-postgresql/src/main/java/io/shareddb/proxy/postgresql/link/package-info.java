/** Buffered connections, and the messages that only proxies send. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.postgresql.link;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
