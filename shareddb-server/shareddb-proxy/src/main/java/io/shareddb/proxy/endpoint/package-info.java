/** The client port and the table of sessions, for any wire protocol. */
@NullMarked
package io.shareddb.proxy.endpoint;

import org.jspecify.annotations.NullMarked;
