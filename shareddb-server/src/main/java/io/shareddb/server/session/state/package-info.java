/** What the proxy remembers of a session between two commands. Nothing here knows the session or its client. */
@NullMarked
package io.shareddb.server.session.state;

import org.jspecify.annotations.NullMarked;
