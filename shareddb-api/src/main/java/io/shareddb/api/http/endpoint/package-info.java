/**
 * How the management API is put together: each feature is an {@link io.shareddb.api.http.endpoint.EndpointGroup} with
 * its endpoints and its part of the OpenAPI document. Handlers see a {@link io.shareddb.api.http.endpoint.Request} and
 * return a {@link io.shareddb.api.http.endpoint.Response}; access, forwarding to the node that can answer, errors and
 * JSON are {@link io.shareddb.api.http.endpoint.EndpointHandler}'s business.
 */
@NullMarked
package io.shareddb.api.http.endpoint;

import org.jspecify.annotations.NullMarked;
