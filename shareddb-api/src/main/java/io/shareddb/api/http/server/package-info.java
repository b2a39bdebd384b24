/**
 * The HTTP server for administrators and their tools. Start at {@link io.shareddb.api.http.server.ManagementServer}.
 */
@NullMarked
package io.shareddb.api.http.server;

import org.jspecify.annotations.NullMarked;
