/** What the proxy remembers of a session between two commands. Nothing here knows the session or its client. */
@NullMarked
package io.shareddb.proxy.mysql.state;

import org.jspecify.annotations.NullMarked;
