/** The base of both HTTP servers: listeners, TLS detection, routing and error responses. */
@NullMarked
package io.shareddb.api.http;

import org.jspecify.annotations.NullMarked;
