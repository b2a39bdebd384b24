/** HTTP for people and their tools. Start at {@link io.shareddb.api.http.server.ManagementServer}. */
@NullMarked
package io.shareddb.api.http.server;

import org.jspecify.annotations.NullMarked;
