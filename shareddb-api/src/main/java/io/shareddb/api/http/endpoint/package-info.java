/**
 * The framework of the management API. Each feature is an {@link io.shareddb.api.http.endpoint.EndpointGroup} with its
 * endpoints and its part of the OpenAPI document. Handlers receive a {@link io.shareddb.api.http.endpoint.Request} and
 * return a {@link io.shareddb.api.http.endpoint.Response}. {@link io.shareddb.api.http.endpoint.EndpointHandler} takes
 * care of access control, forwarding to other nodes, errors and JSON.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.api.http.endpoint;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
