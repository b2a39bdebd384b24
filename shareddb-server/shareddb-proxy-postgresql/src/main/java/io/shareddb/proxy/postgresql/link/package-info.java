/** Buffered connections, and the messages that only proxies send. */
@NullMarked
package io.shareddb.proxy.postgresql.link;

import org.jspecify.annotations.NullMarked;
